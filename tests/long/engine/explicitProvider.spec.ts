import { expect } from "chai";
import { buildKubeconfig } from "../../support/cli/cliHarness";
import { PackedProject } from "../../support/engine/packedProject";
import { getTestImage } from "../../support/image/testImage";
import { useFakeApiServer } from "../../support/kubernetes/fakeApiServer";
import {
  applyManifests,
  deleteNamespace,
  kubectl,
  readJsonPath,
  removeNamespace,
} from "../../support/kubernetes/kubectl";
import { skipBecause } from "../../support/mocha/skip";
import { eventually } from "../../support/util/eventually";

const namespace = "explicit-provider-test";

const program = `
import { readFileSync } from "node:fs";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { OpenNebula } from "opennebula-kubernetes";

const { args, cluster, parents, variables } = JSON.parse(readFileSync("settings.json", "utf8"));
Object.assign(process.env, variables);
// Like the output of eks.Cluster: an untyped object that the first preview doesn't know. Its user is a secret.
const kubeconfig: pulumi.Output<any> = new pulumi.Stash("cluster", { input: "" }).id.apply(() =>
  pulumi.output({ ...cluster, users: pulumi.secret(cluster?.users) }),
);
const providers = cluster ? [new k8s.Provider("cluster", { kubeconfig })] : [];
for (const type of parents ?? [undefined]) {
  const parent = type && new pulumi.ComponentResource("test:index:" + type, type);
  new OpenNebula("one", { ...args, namespace: args.namespace + (type ?? "") }, { providers, parent });
}
`;

// The tests share one deployment and run in order.
describe("A user's project with an object as its provider's kubeconfig", () => {
  const other = useFakeApiServer();
  const up = ["pulumi", "up", "--yes"];
  let project: PackedProject;
  let declare: (settings?: object, args?: object) => void;
  let volume = "";

  /** Variables that select another cluster, or none, as the ambient one. */
  const selectOther = () => ({
    KUBECONFIG: project.write("other", buildKubeconfig(other.address)),
  });
  const selectNone = () => ({ KUBECONFIG: project.resolve("none") });
  const readPolicy = () => readJsonPath("{.spec.persistentVolumeReclaimPolicy}", "pv", volume);
  const patchVolume = (spec: object) =>
    kubectl(["patch", "pv", volume, "--type=merge", "-p", JSON.stringify({ spec })]);

  before(async () => {
    const { version, reference } = await getTestImage();
    const view = await kubectl(["config", "view", "--raw", "--flatten", "--minify", "-o", "json"]);
    const cluster: unknown = JSON.parse(view);
    project = await PackedProject.create(program);
    const defaults = { version, namespace, image: { reference }, storage: { size: "2Gi" } };
    declare = (settings, args) => {
      const all = { cluster, args: { ...defaults, ...args }, ...settings };
      project.write("settings.json", JSON.stringify(all));
    };
  });

  beforeEach(() => {
    declare();
  });

  afterEach(() => {
    expect(other.requests, "requests to the other cluster").to.deep.equal([]);
  });

  after(() => removeNamespace(namespace));

  it("previews two front-ends of the same name under different parents", async () => {
    declare({ parents: ["a", "b"] });
    const output = await project.succeed(["pulumi", "preview"], selectOther());
    expect(output.match(/StatefulSet +one +create/g)).to.have.length(2);
  });

  it("ignores a KUBECONFIG that the program sets, as the default provider does", async () => {
    declare({ cluster: undefined, variables: selectOther() });
    expect(await project.succeed(["pulumi", "preview"])).not.to.contain("are skipped");
  });

  it("previews with the CLI before the cluster is known", async () => {
    await project.succeed([...project.cli, "preview"], selectOther());
  });

  it("retains the data volume while the ambient kubeconfig selects another cluster", async () => {
    expect(await project.succeed(up, selectOther())).not.to.contain("are skipped");
    volume = await readJsonPath("{.spec.volumeName}", "-n", namespace, "pvc", "data-one-0");
    expect(await readPolicy()).to.equal("Retain");
  });

  it("retains the data volume without an ambient kubeconfig", async () => {
    await patchVolume({ persistentVolumeReclaimPolicy: "Delete" });
    expect(await project.succeed(up, selectNone())).not.to.contain("are skipped");
    expect(await readPolicy()).to.equal("Retain");
  });

  it("finds the provider's cluster with the CLI", async () => {
    const status = await project.succeed([...project.cli, "status"], selectOther());
    expect(status).to.contain(`Health of ${namespace}/one: 1 of 1 pods ready`);
    await project.succeed([...project.cli, "preview", "--expect-no-changes"], selectOther());
  });

  it("runs the preflight check as a Job if an admission policy rejects bare pods (Kubernetes 1.30 and later)", async function () {
    const resources = await kubectl(["api-resources", "--api-group=admissionregistration.k8s.io"]);
    if (!/\/v1 .*ValidatingAdmissionPolicy$/m.test(resources)) {
      skipBecause(this, "ValidatingAdmissionPolicy needs Kubernetes 1.30");
    }
    await applyManifests(buildBarePodPolicy());
    try {
      // The policy takes effect a moment after its creation.
      await eventually(
        "the preview has a Job",
        async () =>
          /Job +one-trial +create/.test(await project.succeed(["pulumi", "preview"], selectNone())),
        300,
      );
    } finally {
      const policy = "validatingadmissionpolicy,validatingadmissionpolicybinding";
      await kubectl(["delete", policy, namespace]);
    }
  });

  it("gets the data back after the namespace was deleted, but not into a larger PVC", async () => {
    await deleteNamespace(namespace);
    const refresh = [...up, "--refresh"];
    const lost = await project.run(refresh, selectOther());
    expect(lost.output).to.contain(`kubectl patch pv ${volume}`);
    await patchVolume({ claimRef: { uid: null, resourceVersion: null } });
    declare({}, { storage: { size: "3Gi" } });
    const larger = await project.run(refresh, selectOther());
    expect(larger.output).to.contain("which has 2Gi instead of 3Gi");
    expect([lost.code, larger.code]).not.to.include(0);
    declare();
    await project.succeed(refresh, selectOther());
    const claim = ["-n", namespace, "pvc", "data-one-0"];
    expect(await readJsonPath("{.spec.volumeName}", ...claim)).to.equal(volume);
  });
});

function buildBarePodPolicy(): object[] {
  const header = { apiVersion: "admissionregistration.k8s.io/v1", metadata: { name: namespace } };
  const rule = {
    apiGroups: [""],
    apiVersions: ["v1"],
    operations: ["CREATE"],
    resources: ["pods"],
  };
  const namespaceSelector = { matchLabels: { "kubernetes.io/metadata.name": namespace } };
  const validation = { expression: "has(object.metadata.ownerReferences)", message: "no owner" };
  return [
    {
      ...header,
      kind: "ValidatingAdmissionPolicy",
      spec: {
        matchConstraints: { namespaceSelector, resourceRules: [rule] },
        validations: [validation],
      },
    },
    {
      ...header,
      kind: "ValidatingAdmissionPolicyBinding",
      spec: { policyName: namespace, validationActions: ["Deny"] },
    },
  ];
}
