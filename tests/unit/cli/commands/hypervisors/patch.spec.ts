import { expect } from "chai";
import { patch } from "../../../../../cli/commands/hypervisors/patch";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { clusterForEach } from "../../../../support/apiStub";
import { at } from "../../../../support/wire";

const cronJob: JsonObject = {
  apiVersion: "batch/v1",
  kind: "CronJob",
  metadata: { name: "one-patch", namespace: "cloud", uid: "1" },
  spec: {
    jobTemplate: {
      spec: {
        template: {
          spec: { containers: [{ name: "patch", env: [{ name: "OPENNEBULA_HOSTS", value: "" }] }] },
        },
      },
    },
  },
};

describe("the Job that patches hypervisors", () => {
  const cluster = clusterForEach();

  async function run(condition: string, objects: readonly JsonObject[] = [cronJob]) {
    cluster.objects.push(...objects);
    cluster.grows = (job) => ({
      ...job,
      status: { conditions: [{ type: condition, status: "True", message: "it ended." }] },
    });
    const pod = { apiVersion: "v1", kind: "Pod", name: "one-0", namespace: "cloud" };
    let heard = "";
    const isDone = await patch(
      await cluster.api(),
      { name: "one", namespace: "cloud", pod },
      ["kvm1", "kvm2"],
      (text) => (heard += text),
      () => Promise.resolve(),
    );
    return { isDone, heard };
  }

  it("is told the hosts, and says how to end it", async () => {
    const { isDone, heard } = await run("Complete");
    expect(isDone).to.equal(true);
    expect(heard).to.match(/kubectl -n cloud delete job one-patch-[0-9a-f]{8}\./);
    const job = cluster.objects.at(-1);
    expect(at(job, "spec.template.spec.containers.0.env")).to.deep.equal([
      { name: "OPENNEBULA_HOSTS", value: "kvm1 kvm2" },
    ]);
  });

  it("says why it failed", async () => {
    const { isDone, heard } = await run("Failed");
    expect([isDone, heard.split("\n").at(-2)]).to.deep.equal([false, "it ended."]);
  });

  it("needs a login for the hosts", async () => {
    const failure = await run("Complete", []).catch(String);
    expect(failure).to.contain("set enrolment.login, and run npm run up.");
  });
});
