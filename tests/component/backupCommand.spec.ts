import { expect } from "chai";
import { runBackup } from "../../cli/commands/backup/command";
import { isFrontEnd } from "../../cli/lib/kubernetes/frontEndObjects";
import type { CommandResult } from "../../cli/lib/pulumi/commandContext";
import type { DesiredState } from "../../cli/lib/pulumi/desiredState";
import { getObject } from "../../cli/lib/util/json";
import { operationOnCluster } from "../support/apiStub";
import { frontEndStack } from "../support/declaredStack";

describe("npm run backup", () => {
  const { operation, cluster } = operationOnCluster();
  let stack: DesiredState;

  before(async () => {
    stack = await frontEndStack();
  });
  beforeEach(() => {
    const written = { time: "2026-01-02T03:04:05Z", snapshot: "0a1b2c3d", size: 1048576 };
    for (const { object } of structuredClone(stack.resources)) {
      if (object?.["kind"] === "ConfigMap") object["data"] = { backup: JSON.stringify(written) };
      if (object !== undefined) cluster.objects.push(object);
    }
  });

  /** Makes a backup whose Job ends so. */
  function look(condition: { type: string; message?: string }, line = ""): Promise<CommandResult> {
    const conditions = [{ ...condition, status: "True" }];
    cluster.grows = (job) => ({ ...job, status: { conditions } });
    return operation.look(
      (args, tools) => runBackup(args, tools, () => Promise.resolve()),
      stack,
      line,
    );
  }

  it("makes one, and says which", async () => {
    const { code, text } = await look({ type: "Complete" });
    expect(code, text).to.equal(0);
    expect(text).to.match(/^one: backup 0a1b2c3d of 2026-01-02T03:04:05Z, 1\.0 MiB in total$/m);
  });

  it("ends with 1 where none was made", async () => {
    const { code, text } = await look({ type: "Failed", message: "it failed." }, "--json");
    expect(code).to.equal(1);
    expect(JSON.parse(text)).to.have.nested.property("[0].reason", "it failed.");
  });

  it("says at once that a front-end is switched off", async () => {
    const set = cluster.objects.find(isFrontEnd) ?? {};
    Object.assign(getObject(set, "spec"), { replicas: 0 });
    const { code, text } = await look({ type: "Failed" });
    expect([code, text]).to.deep.equal([
      1,
      "one is switched off, and makes no backup; switch it on with kubectl -n one scale statefulset one --replicas=1.\n",
    ]);
  });
});
