import { expect } from "chai";
import {
  applyManifests,
  serializeList,
  useNamespace,
  tryKubectl,
} from "../support/kubernetes/kubectl";
import {
  isBuiltInKind,
  renderStackManifests,
  listShippedStacks,
  type Manifest,
} from "../support/pulumi/renderedManifests";

interface StatefulSet extends Manifest {
  spec: { template: { metadata: object; spec: object } };
}

describe("A real API server", () => {
  const namespace = useNamespace("manifests", {
    "pod-security.kubernetes.io/enforce": "restricted",
    "pod-security.kubernetes.io/warn": "restricted",
  });

  /** Applies objects to the test namespace as a dry run, and returns the warnings and errors. */
  async function applyDryRun(manifests: readonly Manifest[]): Promise<string> {
    const moved = manifests.map((manifest) =>
      manifest.kind === "Namespace" ? manifest : moveToNamespace(manifest),
    );
    const args = ["apply", "--server-side", "--force-conflicts", "--dry-run=server", "-f", "-"];
    const { code, stderr } = await tryKubectl(args, { input: serializeList(moved) });
    return code === 0 ? stderr : `exit code ${code ?? "none"}: ${stderr}`;
  }

  function moveToNamespace(manifest: Manifest): Manifest {
    return { ...manifest, metadata: { ...manifest.metadata, namespace } };
  }

  it("accepts the manifests of every bundled stack without warnings, under the restricted Pod Security Standard", async () => {
    const all: Manifest[] = [];
    for (const subject of listShippedStacks()) {
      const manifests = (await renderStackManifests(subject)).filter(isBuiltInKind);
      const pods = manifests.filter(isStatefulSet).map(toPod);
      expect(pods, subject.title).not.to.be.empty;
      all.push(...manifests, ...pods);
    }
    // Pod admission requires the ServiceAccount, which a dry run doesn't store.
    await applyManifests(all.filter(({ kind }) => kind === "ServiceAccount").map(moveToNamespace));
    // One call, because starting kubectl takes longer than its requests.
    const warnings = (await applyDryRun(all)).split("\n").filter(Boolean);
    // A rendered certificate is a placeholder, which the user replaces.
    expect(warnings.filter((line) => !line.includes("any PEM data"))).to.deep.equal([]);
  });

  it("rejects a pod that runs as root, and an unknown field", async () => {
    const [apiVersion, metadata] = ["v1", { name: "any" }];
    const pod = { containers: [{ name: "any", image: "any" }] };
    const asRoot = await applyDryRun([{ apiVersion, kind: "Pod", metadata, spec: pod }]);
    expect(asRoot).to.contain('violates PodSecurity "restricted');
    const unknown = await applyDryRun([
      { apiVersion, kind: "Service", metadata, spec: { port: 1 } },
    ]);
    expect(unknown).to.match(/unknown field|field not declared/);
  });
});

function isStatefulSet(manifest: Manifest): manifest is StatefulSet {
  return manifest.kind === "StatefulSet";
}

// A dry run creates no pods for a StatefulSet, so the template is validated as a separate Pod.
function toPod({ metadata, spec }: StatefulSet): Manifest {
  const { template } = spec;
  const named = { ...template.metadata, name: `${metadata.name}-0` };
  return { apiVersion: "v1", kind: "Pod", metadata: named, spec: template.spec };
}
