import { expect } from "chai";
import type { OpenNebulaArgs } from "../../../../index";
import { deploy, getOnlyResource } from "../../../support/mocks";
import { minimal, scenarios } from "../../../support/scenarios";
import { getStringAt } from "../../../support/util/jsonPath";

const replicas = scenarios["replicas"] ?? minimal;

async function getRolloutDigest(args: Partial<OpenNebulaArgs> = {}): Promise<string> {
  const deployment = await deploy({ ...minimal, ...args });
  const { inputs } = getOnlyResource(deployment, "kubernetes:batch/v1:Job", "one-start");
  return getStringAt(inputs, "spec.template.spec.containers.0.env.OPENNEBULA_ROLLOUT.value");
}

describe("the startup Job", () => {
  it("is replaced exactly when the front-end's pods restart", async () => {
    const first = await getRolloutDigest();
    expect(first).to.match(/^[0-9a-f]{16}$/);
    expect(await getRolloutDigest({ backup: {} })).to.equal(first);
    expect(await getRolloutDigest({ expose: { externalIPs: ["192.0.2.1"] } })).not.to.equal(first);
    expect(await getRolloutDigest({ hostname: "one.example.net" })).not.to.equal(first);
    expect(await getRolloutDigest(replicas)).not.to.equal(
      await getRolloutDigest({ ...replicas, replicas: 5 }),
    );
  });
});
