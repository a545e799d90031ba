import { chmodSync, readdirSync, readFileSync, statSync, symlinkSync } from "node:fs";
import { expect } from "chai";
import { EventLog } from "../../../../../cli/lib/pulumi/cli/eventLog";
import { writeWhole } from "../../../../../cli/lib/util/atomicWrite";
import { scratchForEach } from "../../../../support/scratch";

describe("a disk that is full", () => {
  const folder = scratchForEach();

  it("leaves a file as it was, and nothing beside it", () => {
    const file = folder.write("Pulumi.live.yaml", "config: {}\n");
    const part = `${file}.${String(process.pid)}.part`;
    symlinkSync("/dev/full", part);
    expect(() => {
      writeWhole(file, "config:\n  a: b\n");
    }).to.throw("ENOSPC");
    expect([readFileSync(file, "utf8"), readdirSync(folder.path)]).to.deep.equal([
      "config: {}\n",
      ["Pulumi.live.yaml"],
    ]);
  });

  it("has no part in who may read a file, or where it is", () => {
    const file = folder.write("real.yaml", "a");
    chmodSync(file, 0o600);
    symlinkSync(file, folder.at("link.yaml"));
    writeWhole(folder.at("link.yaml"), "b");
    expect([readFileSync(file, "utf8"), statSync(file).mode & 0o777]).to.deep.equal(["b", 0o600]);
  });

  it("cuts off what the engine logs, and the update goes on", () => {
    const heard: number[] = [];
    const file = folder.write("events", '{"sequence":1}\n{"sequence":2,"resou{"sequence":3}\n');
    new EventLog(file, ({ sequence }) => void heard.push(sequence)).read();
    expect(heard).to.deep.equal([1]);
  });
});
