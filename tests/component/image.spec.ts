import { expect } from "chai";
import { getPackagedBuildContext } from "../../components/image/buildContext";
import { containersOf, itDeploys, templateOf } from "../support/deploys";
import { deploy, oneOf } from "../support/mocks";
import { made } from "../support/providerAnswers";
import { canaries, minimal, scenarios } from "../support/scenarios";
import { isKnown, valueOf } from "../support/settle";
import { textAt } from "../support/wire";

const built = scenarios["build"] ?? minimal;
const reference = `localhost:5000/cloud/opennebula@${made.digest}`;
const image = "Image one-image";

describe("an image", () => {
  for (const [title, args, expected] of [
    ["that exists", minimal, minimal.image.reference],
    ["that is built", built, reference],
  ] as const) {
    it(`${title} is what every container runs, by its digest`, async () => {
      const deployment = await deploy(args);
      const { inputs } = oneOf(deployment, "kubernetes:apps/v1:StatefulSet");
      for (const container of containersOf(templateOf(inputs))) {
        expect(container["image"]).to.equal(expected);
      }
      expect(await valueOf(deployment.result.imageReference)).to.equal(expected);
    });
  }

  itDeploys({
    // None of its resources is there, so its provider isn't either.
    "that exists needs no Docker": { objects: { [image]: undefined } },
    "is built by BuildKit from the staged folder, with the Dockerfile's arguments": {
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
    "is pushed with Docker's own login where none is given": {
      args: { image: { build: { registry: "registry.example.net" } } },
      objects: { [image]: { registry: { server: "registry.example.net" } } },
    },
  });

  it("runs by its tag where it stays on the engine that built it", async () => {
    const deployment = await deploy({ ...minimal, image: { build: { skipPush: true } } });
    const { inputs } = oneOf(deployment, "docker:index/image:Image");
    expect(inputs).to.include({ skipPush: true }).and.not.to.have.property("registry");
    expect(await valueOf(deployment.result.imageReference)).to.equal(inputs["imageName"]);
  });

  it("has a name by its content that is known at preview, and a digest only when it is pushed", async () => {
    const [preview, update] = [await deploy(built, { preview: true }), await deploy(built)];
    const [name, later] = [preview, update].map((deployment) =>
      textAt(oneOf(deployment, "docker:index/image:Image").inputs, "imageName"),
    );
    expect(name).to.match(/^localhost:5000\/cloud\/opennebula:7\.4\.0-[0-9a-f]{12}$/);
    expect(later).to.equal(name);
    expect(await isKnown(preview.result.imageReference)).to.equal(false);
  });
});
