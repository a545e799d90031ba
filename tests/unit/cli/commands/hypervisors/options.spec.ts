import { expect } from "chai";
import {
  type HypervisorsRequest,
  hypervisorsSpec,
  parseHypervisorsRequest,
} from "../../../../../cli/commands/hypervisors/options";
import { parseStackArguments } from "../../../../../cli/lib/pulumi/options";
import { expectError } from "../../../../support/mocha/errors";

const program = ["--program", "bin/stack/index.js"];
const parse = (args: readonly string[]): HypervisorsRequest =>
  parseHypervisorsRequest(parseStackArguments(hypervisorsSpec, [...program, ...args]));

describe("hypervisors arguments", () => {
  it("accept options before, between and after the action and hosts", () => {
    for (const args of [
      ["drain", "kvm1", "kvm2", "--stack", "live", "--json"],
      ["--stack", "live", "drain", "kvm1", "--json", "kvm2"],
    ]) {
      expect(parse(args)).to.deep.equal({ action: "drain", hosts: ["kvm1", "kvm2"] });
      const line = parseStackArguments(hypervisorsSpec, args);
      expect(line).to.deep.include({ stack: "live", json: true });
    }
  });

  it("select all hosts with --all", () => {
    const all = { action: "patch", hosts: [] };
    expect(parse(["patch", "--all"])).to.deep.equal(all);
  });

  it("default to all hosts for a forecast", () => {
    expect(parse(["forecast"])).to.deep.equal({ action: "forecast", hosts: [] });
  });

  it("exclude hosts from a forecast with --without", () => {
    for (const given of [["--without", "kvm1,kvm2"], ["--without=kvm1,kvm2"]]) {
      const without = ["kvm1", "kvm2"];
      expect(parse(["forecast", ...given])).to.deep.equal({
        action: "forecast",
        hosts: [],
        without,
      });
    }
  });

  for (const [args, code, detail] of [
    [["drain"], "MissingHost", "hosts to drain"],
    [["dead"], "MissingHost", "host that is powered off"],
    [["patch"], "MissingHost", "--all"],
    [["patch", "kvm1", "--all"], "ConflictingOptions", "--all"],
    [["forecast", "--without", "a;b"], "InvalidHostName", '"a;b"'],
    [["drain", "kvm1;reboot"], "InvalidHostName", '"kvm1;reboot"'],
  ] as const) {
    it(`are rejected with ${code}: ${args.join(" ")}`, () => {
      expect(expectError(() => parse(args), code).message).to.contain(detail);
    });
  }

  for (const [args, detail] of [
    [["stop", "kvm1"], /Unknown command .stop.[^]*hypervisors --help/],
    [["drain", "--all"], /--all .*patch/],
    [["drain", "kvm1", "--without", "kvm2"], /--without .*forecast/],
    [["forecast", "--without"], /--without/],
  ] as const) {
    it(`are rejected by the parser: ${args.join(" ")}`, () => {
      expect(() => parse(args)).to.throw(detail);
    });
  }
});
