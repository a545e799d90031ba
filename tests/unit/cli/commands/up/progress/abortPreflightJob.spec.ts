import { expect } from "chai";
import { endIfStuck } from "../../../../../../cli/commands/up/progress/abortPreflightJob";
import { clusterForEach } from "../../../../../support/apiStub";

describe("the Job of a test whose pod can't start", () => {
  const cluster = clusterForEach();
  const job = { urn: "", parent: "", name: "one-trial-1", namespace: "one" };
  const ended = async (message: string, component = "trial"): Promise<boolean> => {
    cluster.bodies.length = 0;
    const labels = { "app.kubernetes.io/component": component };
    const status = { containerStatuses: [{ state: { waiting: { message } } }] };
    cluster.makesApplied = true;
    await endIfStuck(await cluster.api(), job, { metadata: { labels }, status });
    return cluster.bodies.some((body) => body.includes('"activeDeadlineSeconds":1'));
  };

  it("is ended at once, unless the reason may pass", async () => {
    expect(await ended('failed to pull image "a": not found')).to.equal(true);
    expect(await ended('failed to pull image "a": i/o timeout')).to.equal(false);
    expect(await ended("")).to.equal(false);
    expect(await ended("not found", "start")).to.equal(false);
  });
});
