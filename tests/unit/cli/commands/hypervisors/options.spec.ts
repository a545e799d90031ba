import { expect } from "chai";
import { declaration } from "../../../../../cli/commands/hypervisors/actions";
import { type Maintenance, maintenanceIn } from "../../../../../cli/commands/hypervisors/options";
import { readLine } from "../../../../../cli/lib/pulumi/stackOptions";

const program = ["--program", "bin/stack/index.js"];
const read = (args: readonly string[], env: NodeJS.ProcessEnv = {}): Maintenance =>
  maintenanceIn(readLine(declaration, [...program, ...args], env));

describe("the command line of npm run hypervisors", () => {
  it("has an action and hosts, wherever its options stand", () => {
    for (const args of [
      ["drain", "kvm1", "kvm2", "--stack", "live", "--json"],
      ["--stack", "live", "drain", "kvm1", "--json", "kvm2"],
    ]) {
      expect(read(args)).to.deep.equal({ action: "drain", hosts: ["kvm1", "kvm2"] });
      const line = readLine(declaration, args, {});
      expect(line).to.deep.include({ stack: "live", json: true });
    }
  });

  it("patches all hosts where that is said, also by way of npm", () => {
    const all = { action: "patch", hosts: [] };
    expect(read(["patch", "--all"])).to.deep.equal(all);
    expect(read(["patch"], { npm_config_all: "true" })).to.deep.equal(all);
  });

  it("forecasts for all hosts", () => {
    expect(read(["forecast"])).to.deep.equal({ action: "forecast", hosts: [] });
  });

  it("forecasts as if some hosts were removed", () => {
    for (const given of [["--without", "kvm1,kvm2"], ["--without=kvm1,kvm2"]]) {
      const without = ["kvm1", "kvm2"];
      expect(read(["forecast", ...given])).to.deep.equal({
        action: "forecast",
        hosts: [],
        without,
      });
    }
  });

  for (const [args, reason] of [
    [
      ["stop", "kvm1"],
      '"stop" isn\'t one of drain, patch, resume, forecast, dead; write one of them.',
    ],
    [["drain"], "Name the hosts to drain."],
    [["dead"], "Name the host that is off."],
    [["patch"], "Name the hosts to patch, or --all."],
    [["drain", "--all"], "--all is for patch."],
    [["patch", "kvm1", "--all"], "Name the hosts, or write --all for all of them."],
    [["drain", "kvm1", "--without", "kvm2"], "--without is for forecast."],
    [["forecast", "--without"], "--without has no value; write one after it."],
    [["forecast", "--without", "a;b"], '"a;b" can\'t be the name of a host.'],
    [["drain", "kvm1;reboot"], '"kvm1;reboot" can\'t be the name of a host.'],
  ] as const) {
    it(`is refused as ${args.join(" ")}`, () => {
      expect(() => read(args)).to.throw(reason);
    });
  }

  it("is refused where npm has parted it", () => {
    expect(() => read(["drain", "kvm1", "live"], { npm_config_stack: "true" })).to.throw(
      "npm swallowed",
    );
  });
});
