import { expect } from "chai";
import { abortIfStuck } from "../../../../../../cli/commands/up/progress/abortStuckPreflightJob";
import { useFakeApiServer } from "../../../../../support/kubernetes/fakeApiServer";

describe("abortIfStuck", () => {
  const cluster = useFakeApiServer();
  const job = { urn: "", parent: "", name: "one-trial-1", namespace: "one" };
  const isAborted = async (message: string, component = "trial"): Promise<boolean> => {
    cluster.bodies.length = 0;
    const labels = { "app.kubernetes.io/component": component };
    const status = { containerStatuses: [{ state: { waiting: { message } } }] };
    cluster.createsOnApply = true;
    await abortIfStuck(await cluster.api(), job, { metadata: { labels }, status });
    return cluster.bodies.some((body) => body.includes('"activeDeadlineSeconds":1'));
  };

  it("aborts the preflight Job only if its pod fails permanently", async () => {
    expect(await isAborted('failed to pull image "a": not found')).to.equal(true);
    expect(await isAborted('failed to pull image "a": i/o timeout')).to.equal(false);
    expect(await isAborted("")).to.equal(false);
    expect(await isAborted("not found", "start")).to.equal(false);
  });
});
