import { createRequire } from "node:module";
import { expect } from "chai";
import { defer } from "../../../../../../cli/lib/evaluate/runtime/lazyRequire";
import { scratchForEach } from "../../../../../support/scratch";

describe("a package that is loaded later", () => {
  const folder = scratchForEach();
  let load: NodeJS.Require;

  beforeEach(() => {
    load = createRequire(folder.at("program.js"));
    folder.write("counted.js", "exports.times = 0;");
    folder.write(
      "one.js",
      `require("./counted").times++; exports.add = (a, b) => a + b; exports.name = "one";`,
    );
  });

  const timesLoaded = (): number => (load("./counted") as { times: number }).times;

  it("is there when something of it is used, with all that it has", () => {
    defer(load, "./one");
    const one = load("./one") as { add: (a: number, b: number) => number };
    expect(timesLoaded()).to.equal(0);
    expect(one.add(1, 2)).to.equal(3);
    expect(Object.keys(one)).to.deep.equal(["add", "name"]);
    expect(load("./one")).to.have.property("name", "one");
    expect(timesLoaded()).to.equal(1);
  });

  it("isn't loaded for what is known of it", () => {
    defer(load, "./one", { __esModule: true });
    expect(load("./one")).to.have.property("__esModule", true);
    expect(timesLoaded()).to.equal(0);
  });

  it("stays as it is where it has been loaded before", () => {
    const one: unknown = load("./one");
    defer(load, "./one");
    expect(load("./one")).to.equal(one);
    expect(timesLoaded()).to.equal(1);
  });

  it("may be missing", () => {
    defer(load, "./none");
    expect(() => load("./none") as unknown).to.throw("Cannot find module");
  });
});
