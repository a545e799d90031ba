import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { destroy } from "../../../../../cli/commands/up/command";
import { unwantedLoss } from "../../../../../cli/commands/up/destroy/retentionGuard";
import { deployedSince } from "../../../../../cli/commands/up/guards/concurrentUpdate";
import { kindOf } from "../../../../../cli/lib/kubernetes/objectMeta";
import type { RehearsedStack } from "../../../../../cli/lib/pulumi/desiredState";
import { Backend } from "../../../../../cli/lib/pulumi/state/backend";
import { type JsonObject, objectsAt, textAt } from "../../../../../cli/lib/util/json";
import { componentType } from "../../../../../components/util";
import { operationOnCluster } from "../../../../support/apiStub";
import { frontEndOf, objectOf, stackOf } from "../../../../support/declaredStack";
import { urnOf } from "../../../../support/engineEvents";
import { projectFolder } from "../../../../support/projectFiles";

const urn = urnOf({ type: componentType, name: "one" });
const known = (uid: string, object: JsonObject, more: JsonObject = {}): JsonObject => ({
  ...{ type: `kubernetes:core/v1:${kindOf(object)}`, id: uid, parent: urn },
  ...{ inputs: object, outputs: { metadata: { uid } }, ...more },
});
const live = (uid: string, object: JsonObject): JsonObject => ({
  ...object,
  metadata: { ...(object["metadata"] as JsonObject), uid },
});
const [set, service] = [frontEndOf(), objectOf("Service", "one")];
const component = { type: componentType, urn };

describe("what moves on while nobody looks", () => {
  const { operation, cluster } = operationOnCluster();
  const { pulumi } = operation;

  beforeEach(() => {
    pulumi.ran.length = 0;
  });

  function deployed(...resources: JsonObject[]): void {
    pulumi.backends["https://cloud"] = { dev: { resources: [component, ...resources] } };
  }

  describe("a cluster with another front-end of the same name", () => {
    beforeEach(() => {
      deployed(known("1", set), known("2", service));
      cluster.objects.push(live("3", set), live("4", service));
    });

    it("is neither changed nor emptied", async () => {
      for (const line of ["up --yes", "up --yes --skip-preview", "preview", "destroy --yes"]) {
        const { said } = await operation.run(line);
        expect(said, line).to.contain('another front-end one than stack "dev" has made. Choose');
      }
      expect(pulumi.ran).to.deep.equal([]);
    });

    it("may be read into the state, as after a restore of the whole cluster", async () => {
      expect((await operation.run("refresh")).said).to.contain("Warning: This cluster has another");
      expect(pulumi.ran).to.deep.equal(["refresh --stack dev"]);
    });

    it("is its own one where somebody has only made the pods' owner anew", async () => {
      cluster.objects.splice(1, 1, live("2", service));
      expect((await operation.run("destroy --yes")).code).to.equal(0);
    });

    it("is that of the program's provider, if it has one", async () => {
      const provider = "urn:pulumi:dev::sample::pulumi:providers:kubernetes::mine";
      const resources = [component, known("1", set, { provider: `${provider}::1` })];
      const kubeconfig = readFileSync(join(operation.folder, "kubeconfig"), "utf8");
      operation.writeKubeconfig("http://127.0.0.1:1", "other");
      const dev = { resources, providers: { mine: { kubeconfig } } };
      pulumi.backends["https://cloud"] = { dev };
      expect((await operation.run("up --yes")).said).to.contain("another front-end one than");
    });
  });

  it("is the address of the cluster, which the state then has, too", async () => {
    const kubeconfig = readFileSync(join(operation.folder, "kubeconfig"), "utf8");
    const named = kubeconfig.replace('"server":', '"tls-server-name":"one.example.net","server":');
    const resources = [component, known("1", set)];
    const providers = { default_4: { kubeconfig: { plaintext: JSON.stringify(kubeconfig) } } };
    const config = { "kubernetes:kubeconfig": named };
    pulumi.backends["https://cloud"] = { dev: { resources, providers, config } };
    cluster.objects.push(live("1", set));
    expect((await operation.run("preview")).said).to.contain("`up` notes that first");
    expect((await operation.run("up --yes")).said).to.contain("by its new address and certificate");
    const [provider] = objectsAt(pulumi.imported, "deployment", "resources");
    expect(textAt(provider, "inputs", "kubeconfig", "plaintext")).to.equal(JSON.stringify(named));
  });

  it("is no other cluster where a kubeconfig is named by its path, from the program's folder", async () => {
    const providers = { default_4: { kubeconfig: "kubeconfig" } };
    const config = { "kubernetes:kubeconfig": "../kubeconfig" };
    const resources = [component, known("1", set)];
    pulumi.backends["https://cloud"] = { dev: { resources, providers, config } };
    cluster.objects.push(live("1", set));
    expect((await operation.run("up --yes")).code).to.equal(0);
  });

  describe("`destroy`", () => {
    const claim = known("2", objectOf("PersistentVolumeClaim", "data-one-0"));
    const namespace = known("5", objectOf("Namespace", "one"));
    const wanting = (retain: boolean): RehearsedStack => ({
      ...stackOf(),
      frontEnds: { one: { storage: { retain } } },
    });

    it("deletes no data that the program wants to keep since the last `up`", async () => {
      deployed(claim);
      const { code, text } = await operation.look(destroy, wanting(true), "--yes");
      expect([code, pulumi.ran]).to.deep.equal([2, []]);
      expect(text).to.contain(
        "the last `up` was before that: data-one-0 would go. Run `up` first.",
      );
      expect((await operation.look(destroy, wanting(false), "--yes")).code).to.equal(0);
      expect((await operation.look(destroy, new Error("no program"), "--yes")).code).to.equal(0);
    });

    it("takes nothing for lost that the state of a real front-end only reads, or keeps", async () => {
      const text = readFileSync(join(projectFolder, "tests", "recorded-state.json"), "utf8");
      const recorded = objectsAt(JSON.parse(text) as JsonObject, "deployment", "resources");
      const pods = [objectOf("Pod", "others")];
      const api = { list: () => Promise.resolve(pods) };
      const declared = () => Promise.resolve(undefined);
      expect(await unwantedLoss(api, { recorded, declared })).to.equal(undefined);
    });

    it("deletes no namespace in which others have begun to work", async () => {
      deployed(claim, namespace);
      const own = objectOf("Pod", "one-0", {
        metadata: { labels: { "app.kubernetes.io/instance": "one" } },
      });
      cluster.objects.push(own, objectOf("PersistentVolumeClaim", "data-one-0"));
      expect((await operation.look(destroy, wanting(false), "--yes")).code).to.equal(0);
      // The second one is the volume of a front-end "one-two" whose pods are away.
      for (const [kind, name] of [
        ["PersistentVolumeClaim", "wiki"],
        ["PersistentVolumeClaim", "data-one-two-0"],
        ["CronJob", "reports"],
      ] as const) {
        cluster.objects.push(objectOf(kind, name));
        for (const line of ["--yes", `--yes --target ${urn} --target-dependents`]) {
          const { code, text } = await operation.look(destroy, wanting(false), line);
          expect(code).to.equal(2);
          expect(text).to.contain(`${kind} ${name} of others`);
        }
        cluster.objects.pop();
      }
      expect((await operation.look(destroy, wanting(true), "--yes --target a")).code).to.equal(0);
    });
  });

  it("is the cluster since an `up` was killed, which is then read anew", async () => {
    const pendingOf = (type: string): JsonObject => ({ type: "creating", resource: { type } });
    const dev = { pending: [pendingOf("kubernetes:batch/v1:Job")] };
    pulumi.backends["https://cloud"] = { dev };
    await operation.run("up --yes");
    dev.pending.push(pendingOf("kubernetes:apps/v1:StatefulSet"));
    await operation.run("up --yes");
    await operation.run("preview --refresh=false");
    expect(pulumi.ran.filter((line) => line.startsWith("preview"))).to.deep.equal([
      "preview --stack dev",
      "preview --stack dev --refresh",
      "preview --stack dev --refresh=false",
    ]);
  });

  it("is a stack that a colleague has deployed since its plan was made", async () => {
    const one = { urn: "a", id: "1", modified: "2026-12-01T10:00:00Z" };
    const dev = { resources: [one] };
    pulumi.backends["https://cloud"] = { dev };
    const place = { folder: operation.folder, env: operation.env };
    const backend = new Backend(pulumi, "dev", place);
    const subject = { backend, recorded: [one] };
    expect(await deployedSince(subject)).to.equal(undefined);
    const now = { ...one, modified: "2026-12-01T11:00:00Z" };
    dev.resources.splice(0, 1, now);
    expect((await deployedSince(subject))?.recorded).to.deep.equal([now]);
    const observe = pulumi.observe.bind(pulumi);
    pulumi.observe = (...given) => {
      Object.assign(pulumi, { observe });
      dev.resources.splice(0, 1, one);
      return observe(...given);
    };
    const { said } = await operation.run("up --yes");
    expect(said).to.contain("Somebody has deployed this stack meanwhile. It is compared again.");
    expect(pulumi.ran.map((line) => line.split(" ")[0])).to.deep.equal([
      "preview",
      "preview",
      "up",
    ]);
  });

  describe("the file of a new stack, while a preview goes on,", () => {
    const [run, observe] = [pulumi.run.bind(pulumi), pulumi.observe.bind(pulumi)];
    const text = "config:\n  sample:a: 1 # mine\n";
    const file = (): string => readFileSync(join(operation.folder, "Pulumi.new.yaml"), "utf8");

    /** Previews the stack, and does something meanwhile. */
    async function preview(meanwhile: () => void): Promise<void> {
      pulumi.backends["https://cloud"] = {};
      operation.write("Pulumi.new.yaml", text);
      pulumi.run = (words, place) => {
        if (words.includes("--create")) {
          operation.write("Pulumi.new.yaml", `${text}encryptionsalt: a\n`);
        }
        return run(words, place);
      };
      pulumi.observe = (...given) => {
        meanwhile();
        return observe(...given);
      };
      try {
        expect((await operation.run("preview --stack new")).code).to.equal(0);
      } finally {
        Object.assign(pulumi, { run, observe });
      }
    }

    it("is as it was afterwards", async () => {
      await preview(() => undefined);
      expect(file()).to.equal(text);
    });

    it("keeps what somebody writes into it", async () => {
      await preview(() => operation.write("Pulumi.new.yaml", "config: {}\nencryptionsalt: a\n"));
      expect(file()).to.equal("config: {}\n");
    });

    it("belongs to a colleague who deploys the stack", async () => {
      await preview(() => {
        Object.assign(pulumi.backends["https://cloud"]?.["new"] ?? {}, { resources: [{}] });
      });
      expect(file()).to.equal(`${text}encryptionsalt: a\n`);
    });
  });
});
