import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { destroy } from "../../../../../cli/commands/up/command";
import { findUnintendedLoss } from "../../../../../cli/commands/up/destroy";
import { detectConcurrentUpdate } from "../../../../../cli/commands/up/guards";
import { getKind } from "../../../../../cli/lib/kubernetes/objects";
import type { DesiredState } from "../../../../../cli/lib/pulumi/desiredState";
import { Backend } from "../../../../../cli/lib/pulumi/state/backend";
import { exportedStateShape } from "../../../../../cli/lib/pulumi/state/deployment";
import { type JsonObject, getObjects, getString } from "../../../../../cli/lib/util/json";
import { parseShape } from "../../../../../cli/lib/util/shape";
import { componentType } from "../../../../../components/util";
import {
  buildFrontEndStatefulSet,
  buildKubeObject,
  createDesiredState,
} from "../../../../support/cli/desiredState";
import { buildStepUrn } from "../../../../support/cli/engineEvents";
import { useCliWithFakeCluster } from "../../../../support/kubernetes/fakeApiServer";
import { projectRoot } from "../../../../support/projectFiles";

const urn = buildStepUrn({ type: componentType, name: "one" });
const buildStateResource = (
  uid: string,
  object: JsonObject,
  extra: JsonObject = {},
): JsonObject => ({
  type: `kubernetes:core/v1:${getKind(object)}`,
  id: uid,
  parent: urn,
  ...{
    inputs: object,
    outputs: { metadata: { uid } },
    ...extra,
  },
});
const buildLiveObject = (uid: string, object: JsonObject): JsonObject => ({
  ...object,
  metadata: { ...(object["metadata"] as JsonObject), uid },
});
const [statefulSet, service] = [buildFrontEndStatefulSet(), buildKubeObject("Service", "one")];
const component = { type: componentType, urn };

describe("changes made outside of the CLI", () => {
  const { operation, cluster } = useCliWithFakeCluster();
  const { pulumi } = operation;

  beforeEach(() => {
    pulumi.commands.length = 0;
  });

  function createStack(...resources: JsonObject[]): void {
    pulumi.backends["https://cloud"] = { dev: { resources: [component, ...resources] } };
  }

  describe("a different front-end with the same name", () => {
    beforeEach(() => {
      createStack(buildStateResource("1", statefulSet), buildStateResource("2", service));
      cluster.objects.push(buildLiveObject("3", statefulSet), buildLiveObject("4", service));
    });

    it("blocks up, preview and destroy", async () => {
      for (const line of ["up --yes", "up --yes --skip-preview", "preview", "destroy --yes"]) {
        const { log: output } = await operation.run(line);
        expect(output, line).to.contain(
          'Front-end one in this cluster is not the one that stack "dev" created. Select',
        );
      }
      expect(pulumi.commands).to.deep.equal([]);
    });

    it("only causes a warning for refresh, which is needed after a restore of the whole cluster", async () => {
      expect((await operation.run("refresh")).log).to.contain(
        "Warning: Front-end one in this cluster is not",
      );
      expect(pulumi.commands).to.deep.equal(["refresh --stack dev"]);
    });

    it("is accepted if only the StatefulSet was recreated", async () => {
      cluster.objects.splice(1, 1, buildLiveObject("2", service));
      expect((await operation.run("destroy --yes")).code).to.equal(0);
    });

    it("is also detected in the cluster of an explicit provider", async () => {
      const provider = "urn:pulumi:dev::sample::pulumi:providers:kubernetes::mine";
      const resources = [
        component,
        buildStateResource("1", statefulSet, { provider: `${provider}::1` }),
      ];
      const kubeconfig = readFileSync(join(operation.directory, "kubeconfig"), "utf8");
      operation.writeKubeconfig("http://127.0.0.1:1", "other");
      const dev = { resources, providers: { mine: { kubeconfig } } };
      pulumi.backends["https://cloud"] = { dev };
      expect((await operation.run("up --yes")).log).to.contain(
        "Front-end one in this cluster is not",
      );
    });
  });

  it("updates the kubeconfig in the state if the cluster's address has changed", async () => {
    const kubeconfig = readFileSync(join(operation.directory, "kubeconfig"), "utf8");
    const named = kubeconfig.replace('"server":', '"tls-server-name":"one.example.net","server":');
    const resources = [component, buildStateResource("1", statefulSet)];
    const providers = { default_4: { kubeconfig: { plaintext: JSON.stringify(kubeconfig) } } };
    const config = { "kubernetes:kubeconfig": named };
    pulumi.backends["https://cloud"] = { dev: { resources, providers, config } };
    cluster.objects.push(buildLiveObject("1", statefulSet));
    expect((await operation.run("preview")).log).to.contain("`preview` can't update the state");
    expect((await operation.run("up --yes")).log).to.contain(
      "Updated the cluster's address and certificate",
    );
    const [provider] = getObjects(pulumi.imported, "deployment", "resources");
    expect(getString(provider, "inputs", "kubeconfig", "plaintext")).to.equal(
      JSON.stringify(named),
    );
  });

  it("accepts a kubeconfig path that is relative to the program's directory", async () => {
    const providers = { default_4: { kubeconfig: "kubeconfig" } };
    const config = { "kubernetes:kubeconfig": "../kubeconfig" };
    const resources = [component, buildStateResource("1", statefulSet)];
    pulumi.backends["https://cloud"] = { dev: { resources, providers, config } };
    cluster.objects.push(buildLiveObject("1", statefulSet));
    expect((await operation.run("up --yes")).code).to.equal(0);
  });

  describe("destroy", () => {
    const pvc = buildStateResource("2", buildKubeObject("PersistentVolumeClaim", "data-one-0"));
    const namespace = buildStateResource("5", buildKubeObject("Namespace", "one"));
    const buildDesiredState = (retain: boolean): DesiredState => ({
      ...createDesiredState(),
      frontEnds: { one: { storage: { retain } } },
    });

    it("rejects deleting data whose retention was enabled after the last up", async () => {
      createStack(pvc);
      const { code, text } = await operation.runWithState(
        destroy,
        buildDesiredState(true),
        "--yes",
      );
      expect([code, pulumi.commands]).to.deep.equal([2, []]);
      expect(text).to.contain("would delete data-one-0. Run `up` first");
      expect(
        (await operation.runWithState(destroy, buildDesiredState(false), "--yes")).code,
      ).to.equal(0);
    });

    it("deletes no data if the program fails", async () => {
      createStack(pvc);
      const { code, text } = await operation.runWithState(
        destroy,
        new Error("no program"),
        "--yes",
      );
      expect([code, pulumi.commands]).to.deep.equal([2, []]);
      expect(text).to.contain("data-one-0").and.to.contain("no program");
    });

    it("needs no program if the data is retained", async () => {
      createStack({ ...pvc, retainOnDelete: true });
      const { code } = await operation.runWithState(destroy, new Error("no program"), "--yes");
      expect(code).to.equal(0);
    });

    it("deletes a PVC with its namespace only if the PVC's volume is retained", async () => {
      createStack({ ...pvc, retainOnDelete: true }, namespace);
      const claimRef = { name: "data-one-0", namespace: "one" };
      const spec = { claimRef, persistentVolumeReclaimPolicy: "Delete" };
      cluster.objects.push(
        buildKubeObject("PersistentVolume", "pv", { spec, status: { phase: "Bound" } }),
      );
      expect(
        (await operation.runWithState(destroy, buildDesiredState(true), "--yes")).code,
      ).to.equal(2);
      spec.persistentVolumeReclaimPolicy = "Retain";
      expect(
        (await operation.runWithState(destroy, buildDesiredState(true), "--yes")).code,
      ).to.equal(0);
      expect(operation.logged.join()).to.contain(
        "data-one-0, unless their reclaim policy is Retain",
      );
    });

    it("accepts a real state whose volumes and namespace are retained or only read", async () => {
      const text = readFileSync(join(projectRoot, "tests", "recorded-state.json"), "utf8");
      const stateResources = parseShape(exportedStateShape, text, "the state").deployment.resources;
      const pods = [buildKubeObject("Pod", "others")];
      const api = { list: () => Promise.resolve(pods) };
      const evaluate = () => Promise.reject(new Error("no program"));
      expect(await findUnintendedLoss(api, stateResources, evaluate)).to.equal(undefined);
    });

    it("rejects deleting a namespace that contains other workloads", async () => {
      createStack(pvc, namespace);
      const own = buildKubeObject("Pod", "one-0", {
        metadata: { labels: { "app.kubernetes.io/instance": "one" } },
      });
      cluster.objects.push(own, buildKubeObject("PersistentVolumeClaim", "data-one-0"));
      expect(
        (await operation.runWithState(destroy, buildDesiredState(false), "--yes")).code,
      ).to.equal(0);
      // The second PVC belongs to a front-end "one-two" that has no pods.
      for (const [kind, name] of [
        ["PersistentVolumeClaim", "wiki"],
        ["PersistentVolumeClaim", "data-one-two-0"],
        ["CronJob", "reports"],
      ] as const) {
        cluster.objects.push(buildKubeObject(kind, name));
        for (const line of ["--yes", `--yes --target ${urn} --target-dependents`]) {
          const { code, text } = await operation.runWithState(
            destroy,
            buildDesiredState(false),
            line,
          );
          expect(code).to.equal(2);
          expect(text).to.contain(`other workloads (${kind} ${name})`);
        }
        cluster.objects.pop();
      }
      expect(
        (await operation.runWithState(destroy, buildDesiredState(true), "--yes --target a")).code,
      ).to.equal(0);
    });
  });

  it("adds --refresh after an interrupted up, unless only a Job was pending", async () => {
    const buildPending = (type: string): JsonObject => ({ type: "creating", resource: { type } });
    const dev = { pending: [buildPending("kubernetes:batch/v1:Job")] };
    pulumi.backends["https://cloud"] = { dev };
    await operation.run("up --yes");
    dev.pending.push(buildPending("kubernetes:apps/v1:StatefulSet"));
    await operation.run("up --yes");
    await operation.run("preview --refresh=false");
    expect(pulumi.commands.filter((line) => line.startsWith("preview"))).to.deep.equal([
      "preview --stack dev",
      "preview --stack dev --refresh",
      "preview --stack dev --refresh=false",
    ]);
  });

  it("previews again if another user has deployed the stack since the preview", async () => {
    const original = { urn: "a", type: "b", id: "1", modified: "2026-12-01T10:00:00Z" };
    const dev = { resources: [original] };
    pulumi.backends["https://cloud"] = { dev };
    const execOptions = { cwd: operation.directory, env: operation.env };
    const backend = new Backend(pulumi, "dev", execOptions);
    const upContext = { backend, stateResources: [original] };
    expect(await detectConcurrentUpdate(upContext)).to.equal(undefined);
    const updated = { ...original, modified: "2026-12-01T11:00:00Z" };
    dev.resources.splice(0, 1, updated);
    expect((await detectConcurrentUpdate(upContext))?.stateResources).to.deep.equal([updated]);
    const observe = pulumi.observe.bind(pulumi);
    pulumi.observe = (...args) => {
      Object.assign(pulumi, { observe });
      dev.resources.splice(0, 1, original);
      return observe(...args);
    };
    const { log: output } = await operation.run("up --yes");
    expect(output).to.contain("The stack was updated by another process. Previewing again.");
    expect(pulumi.commands.map((line) => line.split(" ")[0])).to.deep.equal([
      "preview",
      "preview",
      "up",
    ]);
  });

  describe("the configuration file of a temporary stack", () => {
    const [run, observe] = [pulumi.run.bind(pulumi), pulumi.observe.bind(pulumi)];
    const text = "config:\n  sample:a: 1 # mine\n";
    const file = (): string => readFileSync(join(operation.directory, "Pulumi.new.yaml"), "utf8");

    /** Previews the stack, and calls `duringPreview` while Pulumi runs. */
    async function preview(duringPreview: () => void): Promise<void> {
      pulumi.backends["https://cloud"] = {};
      operation.write("Pulumi.new.yaml", text);
      pulumi.run = (args, execOptions) => {
        if (args.includes("--create")) {
          operation.write("Pulumi.new.yaml", `${text}encryptionsalt: a\n`);
        }
        return run(args, execOptions);
      };
      pulumi.observe = (...args) => {
        duringPreview();
        return observe(...args);
      };
      try {
        expect((await operation.run("preview --stack new")).code).to.equal(0);
      } finally {
        Object.assign(pulumi, { run, observe });
      }
    }

    it("is restored after the preview", async () => {
      await preview(() => undefined);
      expect(file()).to.equal(text);
    });

    it("keeps edits that were made during the preview", async () => {
      await preview(() => operation.write("Pulumi.new.yaml", "config: {}\nencryptionsalt: a\n"));
      expect(file()).to.equal("config: {}\n");
    });

    it("is left alone if another user deploys the stack during the preview", async () => {
      await preview(() => {
        Object.assign(pulumi.backends["https://cloud"]?.["new"] ?? {}, { resources: [{}] });
      });
      expect(file()).to.equal(`${text}encryptionsalt: a\n`);
    });
  });
});
