import { expect } from "chai";
import { useTools } from "../../support/mocha/tools";
import {
  listShippedStacks,
  type Manifest,
  renderStackManifests,
} from "../../support/pulumi/renderedManifests";
import { runCommand } from "../../support/util/runCommand";
import { createTempDir, TempDir } from "../../support/util/tempDir";

const workloadKinds = ["CronJob", "Deployment", "Job", "Pod", "StatefulSet"];
const hardened = [
  {
    securityContext: { readOnlyRootFilesystem: true },
    resources: { requests: { cpu: "?*", memory: "?*" } },
    image: "!*:latest",
  },
];
const rules = {
  restricted: { podSecurity: { level: "restricted", version: "latest" } },
  hardened: { pattern: { spec: { containers: hardened, "=(initContainers)": hardened } } },
};
const policy = {
  apiVersion: "kyverno.io/v1",
  kind: "ClusterPolicy",
  metadata: { name: "pods" },
  spec: {
    rules: Object.entries(rules).map(([name, validate]) => ({
      name,
      match: { any: [{ resources: { kinds: ["Pod"] } }] },
      validate: { failureAction: "Enforce", ...validate },
    })),
  },
};

describe("Kyverno's restricted Pod Security policy, with requests and read-only root file systems", function () {
  this.timeout(300_000);
  useTools("kyverno");

  /** Applies the policy, and returns Kyverno's report and its counts. */
  async function apply(manifests: readonly object[]) {
    const files = new TempDir(createTempDir());
    const text = manifests.map((manifest) => JSON.stringify(manifest)).join("\n---\n");
    const args = [
      files.write("policy.yaml", JSON.stringify(policy)),
      "--resource",
      files.write("all.yaml", text),
    ];
    const { stdout, stderr } = await runCommand("kyverno", ["apply", ...args]);
    const [, passed, failed] = /pass: (\d+), fail: (\d+)/.exec(stdout) ?? [];
    return { report: stdout + stderr, counts: { passed: Number(passed), failed: Number(failed) } };
  }

  const isWorkload = ({ kind }: Manifest): boolean => workloadKinds.includes(kind);

  for (const location of listShippedStacks()) {
    it(`admits every workload of the ${location.title}`, async () => {
      const workloads = (await renderStackManifests(location)).filter(isWorkload);
      const { report, counts } = await apply(workloads);
      expect(counts, report).to.deep.equal({ passed: 2 * workloads.length, failed: 0 });
    });
  }

  it("rejects a pod without these settings", async () => {
    const spec = { containers: [{ name: "shell", image: "debian:12" }] };
    const { counts } = await apply([
      { apiVersion: "v1", kind: "Pod", metadata: { name: "plain" }, spec },
    ]);
    expect(counts).to.deep.equal({ passed: 0, failed: 2 });
  });
});
