import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect } from "chai";
import { projectRoot } from "../../../../support/projectFiles";

describe("FireEdge in a federation", () => {
  it("calls its own zone on localhost, and other zones at their endpoints", () => {
    const zones = [0, 100].map((id) => ({
      id: String(id),
      rpc: `https://zone${id}/RPC2`,
      name: "a",
    }));
    const program = `global.zones = ${JSON.stringify(zones)}; console.log(JSON.stringify(global.zones))`;
    const file = join(projectRoot, "docker/library/federation/own_zone.js");
    const options = { encoding: "utf8", env: { ...process.env, OWN_ZONE: "100" } } as const;
    const output = execFileSync(process.execPath, ["--require", file, "-e", program], options);
    expect(JSON.parse(output)).to.deep.equal([
      zones[0],
      { ...zones[1], rpc: "http://localhost:2633/RPC2", zeromq: "tcp://localhost:2101" },
    ]);
  });
});
