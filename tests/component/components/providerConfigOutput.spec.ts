import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { OpenNebula, type OpenNebulaArgs } from "../../../index";
import { Provider } from "../../fixtures/opennebula";
import { deploy, getOnlyResource, runWithMocks } from "../../support/mocks";
import { isKnown, resolveOutput } from "../../support/pulumi/sdkInternals";
import { minimal } from "../../support/scenarios";

/** Configuration schema of version 1.5.0 of the OpenNebula provider, from its opennebula/provider.go. */
const providerSchema: Readonly<Record<string, readonly [type: string, isRequired: boolean]>> = {
  endpoint: ["string", true],
  flowEndpoint: ["string", false],
  username: ["string", true],
  password: ["string", true],
  insecure: ["boolean", false],
  defaultTags: ["object", false],
};

describe("the providerConfig output", () => {
  for (const [title, services, endpoints] of [
    ["matches the provider's schema", {}, ["endpoint", "flowEndpoint"]],
    [
      "omits the OneFlow endpoint if OneFlow is disabled",
      { oneflow: { enabled: false } },
      ["endpoint"],
    ],
  ] as const) {
    it(`${title}, and is a secret`, async () => {
      const { result } = await deploy({ ...minimal, services });
      expect(await pulumi.isSecret(result.providerConfig)).to.equal(true);
      const config = await resolveOutput(result.providerConfig);
      expect(config).to.have.all.keys(...endpoints, "username", "password");
      for (const [name, value] of Object.entries(config)) {
        expect(typeof value, name).to.equal(providerSchema[name]?.[0]);
      }
      const required = Object.keys(providerSchema).filter((name) => providerSchema[name]?.[1]);
      expect(config).to.include.keys(required);
    });
  }

  it("skips verification only for a CA that the user hasn't chosen", async () => {
    const readFlag = async (tls: OpenNebulaArgs["tls"]) => {
      const { result } = await deploy({ ...minimal, expose: { type: "LoadBalancer" }, tls });
      return (await resolveOutput(result.providerConfig)).insecure;
    };
    expect(await readFlag(undefined)).to.equal(true);
    for (const tls of [{ selfSigned: {} }, { certificateSecret: "own" }, { enabled: false }]) {
      expect(await readFlag(tls)).to.equal(undefined);
    }
  });

  it("is unknown until the front-end has started, even if all of its values are known", async () => {
    const credentials = { oneadminPassword: "known-before" };
    const { result } = await deploy({ ...minimal, credentials }, { preview: true });
    expect(await isKnown(result.endpoints)).to.equal(true);
    expect(await isKnown(result.providerConfig)).to.equal(false);
  });

  it("makes the provider depend on the front-end, so that its resources are deleted first", async () => {
    const deployment = await runWithMocks(
      () => new Provider("cloud", new OpenNebula("one", minimal).providerConfig),
    );
    expect(deployment.errors).to.deep.equal([]);
    const { dependencies } = getOnlyResource(deployment, "pulumi:providers:opennebula");
    const names = dependencies.map((urn) => urn.split("$").at(-1));
    expect(names).to.include.members([
      "kubernetes:batch/v1:Job::one-start",
      "kubernetes:core/v1:Service::one",
    ]);
  });
});
