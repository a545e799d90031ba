import { expect } from "chai";
import { readRequest } from "../../../../../cli/commands/up/options";
import { provideImages, sayDangers } from "../../../../../cli/commands/up/prepare";
import type { Address } from "../../../../../cli/lib/kubernetes/client";
import type { Streams } from "../../../../../cli/lib/kubernetes/execStreams";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { clusterForEach } from "../../../../support/apiStub";
import { buildOf, frontEndOf, objectOf, stackOf } from "../../../../support/declaredStack";
import { Operation } from "../../../../support/operation";
import { recordedCommands } from "../../../../support/recordedCommands";

const name = "opennebula:7.4.0-1a2b3c";

const frontEnd = (version: string): JsonObject =>
  frontEndOf({}, "one", { "app.kubernetes.io/version": version });

describe("up, before Pulumi begins", () => {
  const cluster = clusterForEach();

  /** What it runs, and of what it warns. The front-end's own check answers with `found`. */
  async function ready(
    stack: ReturnType<typeof stackOf>,
    context = "live",
    found: () => unknown = () => ({}),
  ): Promise<string[]> {
    const { env, calls } = recordedCommands();
    const run = (_: Address, __: string, ___: readonly string[], { stdout }: Streams) => {
      stdout.write(JSON.stringify(found()));
      return Promise.resolve(0);
    };
    const api = Object.assign(await cluster.api(), { run });
    const login = { kubeconfig: {}, context, server: cluster.address };
    const said: string[] = [];
    const say = (text: string) => void said.push(text);
    const place = { folder: new Operation().folder, env };
    const target = { api, login, name: "", version: "" };
    const subject = { request: readRequest("up", []), cluster: target };
    await sayDangers(subject, stack, say);
    await provideImages(subject, stack, { place, say });
    return [...calls(), ...said.filter((text) => text.startsWith("Warning"))];
  }

  describe("the image of a stack that names no registry", () => {
    const provided = (context: string, status: JsonObject, push = false): Promise<string[]> => {
      cluster.objects.splice(0, cluster.objects.length, objectOf("Node", "a", { status }));
      return ready({ ...stackOf(), images: [buildOf(name, push)] }, context);
    };

    it("is built, and handed to a cluster on this machine that lacks it", async () => {
      const [inspect, build, load, ...others] = await provided("kind-lab", {});
      expect(inspect).to.contain("docker image inspect");
      expect(build).to.contain(`docker build --tag ${name}`);
      expect(load).to.equal(`kind load docker-image ${name} --name lab`);
      expect(others).to.deep.equal([]);
    });

    it("isn't handed over twice, nor where pods run on the engine that builds", async () => {
      const images = [{ names: [`docker.io/library/${name}`] }];
      expect(await provided("kind-lab", { images })).to.deep.equal([]);
      const nodeInfo = { containerRuntimeVersion: "docker://28.3.0" };
      const calls = await provided("docker-desktop", { nodeInfo });
      expect(calls.map((call) => call.split(" ").slice(0, 2).join(" "))).to.deep.equal([
        "docker image",
        "docker build",
      ]);
      expect(await provided("kind-lab", {}, true)).to.deep.equal([]);
    });

    it("needs a registry for any other cluster", async () => {
      const said = await provided("live", {});
      expect(said.at(-1)).to.contain("name a registry that both reach in `image.build.registry`");
    });
  });

  describe("an upgrade of OpenNebula", () => {
    const sentence = "web7 runs on kvm2 and on kvm5.";
    const findings = [
      { severity: "danger", sentence },
      { severity: "wrong", sentence: "shop3 runs." },
    ];
    const upgrade = (running: string, found: () => unknown): Promise<string[]> => {
      cluster.objects.splice(0, cluster.objects.length, frontEnd(running));
      return ready(stackOf(frontEnd("7.4.0")), "live", found);
    };

    it("names virtual machines that are in danger", async () => {
      expect(await upgrade("7.2.0", () => ({ findings }))).to.deep.equal([
        `Warning: ${sentence} npx opennebula-kubernetes check says what to do.`,
      ]);
    });

    it("asks nobody if the version stays, and goes on without an answer", async () => {
      expect(await upgrade("7.4.0", () => ({ findings }))).to.deep.equal([]);
      expect(await upgrade("7.2.0", () => "an older image")).to.deep.equal([]);
    });
  });
});
