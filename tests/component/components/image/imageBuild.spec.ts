import { expect } from "chai";
import { getPackagedBuildContext } from "../../../../components/image/buildContext";
import { deploy, getOnlyResource } from "../../../support/mocks";
import {
  listTemplateContainers,
  itDeploys,
  getPodTemplate,
} from "../../../support/pulumi/deploymentCases";
import { generatedValues } from "../../../support/pulumi/mockProviders";
import { isKnown, resolveOutput } from "../../../support/pulumi/sdkInternals";
import { canaries, minimal, scenarios } from "../../../support/scenarios";
import { getStringAt } from "../../../support/util/jsonPath";

const built = scenarios["build"] ?? minimal;
const reference = `localhost:5000/cloud/opennebula@${generatedValues.digest}`;
const image = "Image one-image";

describe("the container image", () => {
  for (const [title, args, expected] of [
    ["prebuilt", minimal, minimal.image.reference],
    ["built by the component", built, reference],
  ] as const) {
    it(`is referenced by digest in every container (${title})`, async () => {
      const deployment = await deploy(args);
      const { inputs } = getOnlyResource(deployment, "kubernetes:apps/v1:StatefulSet");
      for (const container of listTemplateContainers(getPodTemplate(inputs))) {
        expect(container["image"]).to.equal(expected);
      }
      expect(await resolveOutput(deployment.result.imageReference)).to.equal(expected);
    });
  }

  itDeploys({
    // Without an Image resource, Pulumi doesn't load the Docker provider.
    "needs no Docker if it is prebuilt": { objects: { [image]: undefined } },
    "is built by BuildKit from the staged directory, with the Dockerfile's build arguments": {
      args: built,
      objects: {
        [image]: {
          build: {
            args: {
              BASE_IMAGE: "debian:12-slim",
              OPENNEBULA_VERSION: "7.4.0",
              OPENNEBULA_REPOSITORY: "https://downloads.opennebula.io/repo",
              OPENNEBULA_KEY: "https://downloads.opennebula.io/repo/repo2.key",
            },
            builderVersion: "BuilderBuildKit",
            context: `.opennebula-kubernetes/docker-${getPackagedBuildContext().digest.slice(0, 16)}`,
            network: "host",
            platform: "linux/amd64",
          },
          registry: {
            server: "localhost:5000",
            username: "builder",
            password: canaries.registryPassword,
          },
        },
      },
    },
    "is pushed with Docker's stored credentials if none are configured": {
      args: { image: { build: { registry: "registry.example.net" } } },
      objects: { [image]: { registry: { server: "registry.example.net" } } },
    },
  });

  it("is referenced by tag with `skipPush`", async () => {
    const deployment = await deploy({ ...minimal, image: { build: { skipPush: true } } });
    const { inputs } = getOnlyResource(deployment, "docker:index/image:Image");
    expect(inputs).to.include({ skipPush: true }).and.not.to.have.property("registry");
    expect(await resolveOutput(deployment.result.imageReference)).to.equal(inputs["imageName"]);
  });

  it("has a content-based tag that is known in a preview, and a digest only after the push", async () => {
    const [preview, update] = [await deploy(built, { preview: true }), await deploy(built)];
    const [name, updatedName] = [preview, update].map((deployment) =>
      getStringAt(getOnlyResource(deployment, "docker:index/image:Image").inputs, "imageName"),
    );
    expect(name).to.match(/^localhost:5000\/cloud\/opennebula:7\.4\.0-[0-9a-f]{12}$/);
    expect(updatedName).to.equal(name);
    expect(await isKnown(preview.result.imageReference)).to.equal(false);
  });
});
