import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { rejectUnmanagedNamespace } from "../../../../components/kubernetes/namespace";
import { expectError } from "../../../support/mocha/errors";
import { deploy, getOnlyResource } from "../../../support/mocks";
import { itDeploys } from "../../../support/pulumi/deploymentCases";
import { minimal } from "../../../support/scenarios";
import { getAt } from "../../../support/util/jsonPath";

/** Labels of a namespace that this front-end created. */
const labels = {
  "app.kubernetes.io/managed-by": "opennebula-kubernetes",
  "app.kubernetes.io/instance": "one",
};
const enforce = "metadata.labels.pod-security.kubernetes.io/enforce";

describe("the namespace", () => {
  const retained = { "NamespacePatch one-namespace": {}, "Namespace one-namespace": undefined };
  const deleted = { "NamespacePatch one-namespace": undefined, "Namespace one-namespace": {} };
  const storage = { retain: false };
  const key = { accessKeyId: "id", secretAccessKey: "key" };
  itDeploys({
    "is named after the front-end and retained by default": {
      objects: {
        "NamespacePatch one-namespace": {
          "metadata.name": "one",
          "metadata.annotations": { "pulumi.com/patchForce": "true" },
        },
      },
    },
    "is deleted by `destroy` with `retain: false`": {
      args: { storage, backup: { enabled: false } },
      objects: deleted,
    },
    "is retained if it contains the backup PVC": {
      args: { storage },
      objects: { ...retained, "PersistentVolumeClaim one-data": {} },
    },
    "is retained if it contains the VM backup PVC": {
      args: { storage, vmBackup: { repository: { volume: {} } } },
      objects: { ...retained, "PersistentVolumeClaimPatch one-vm-backup": {} },
    },
    "is retained if it contains a user-supplied PVC": {
      args: { storage: { ...storage, datastores: { existingClaim: "images" } } },
      objects: retained,
    },
    "is deleted if backups are in a bucket": {
      args: { storage, backup: { repository: { s3: { bucket: "backups", ...key } } } },
      objects: deleted,
    },
    'enforces Pod Security "privileged" with the host network': {
      args: { hostname: "node1", expose: { hostNetwork: true } },
      objects: { "NamespacePatch one-namespace": { [enforce]: "privileged" } },
    },
    'enforces Pod Security "restricted" regardless of custom labels': {
      args: { labels: { "pod-security.kubernetes.io/enforce": "privileged", team: "cloud" } },
      objects: {
        "NamespacePatch one-namespace": {
          [enforce]: "restricted",
          "metadata.labels.team": "cloud",
        },
      },
    },
    "isn't modified with `createNamespace: false`": {
      args: { namespace: "cloud", createNamespace: false },
      objects: {
        "NamespacePatch one-namespace": undefined,
        "NamespacePatch one-namespace-exists": undefined,
      },
      outputs: { namespace: "cloud" },
    },
  });
});

describe("a change of `storage.retain`", () => {
  // Without aliases, the engine would delete the old resource and its data.
  for (const [retain, suffix, previousSuffix] of [
    [true, "Patch", ""],
    [false, "", "Patch"],
  ] as const) {
    it(`keeps the namespace and PVCs through aliases (retain: ${retain})`, async () => {
      const storage = { retain, datastores: { size: "1Gi" } };
      const deployment = await deploy({ ...minimal, storage, backup: { enabled: false } });
      for (const [type, name] of [
        ["Namespace", "one-namespace"],
        ["PersistentVolumeClaim", "one-data"],
        ["PersistentVolumeClaim", "one-datastores"],
      ] as const) {
        const { aliases, parent } = getOnlyResource(
          deployment,
          `kubernetes:core/v1:${type}${suffix}`,
          name,
        );
        const alias = { name: "", type: `kubernetes:core/v1:${type}${previousSuffix}`, parent };
        expect(aliases).to.deep.equal([alias]);
      }
    });
  }

  it("is rejected for a namespace that this front-end didn't create", () => {
    rejectUnmanagedNamespace("one", { metadata: { labels } });
    rejectUnmanagedNamespace("one", { metadata: { labels: pulumi.output(labels) } });
    for (const metadata of [
      {},
      { labels: {} },
      { labels: { ...labels, "app.kubernetes.io/instance": "two" } },
    ]) {
      const { message } = expectError(() => {
        rejectUnmanagedNamespace("one", { metadata });
      }, "NamespaceNotOwned");
      expect(message).to.match(/`destroy` would delete .*`createNamespace: false`/);
    }
  });
});

describe("an existing namespace with `retain: false`", () => {
  const args = {
    ...minimal,
    namespace: "team",
    storage: { retain: false },
    backup: { enabled: false },
  };
  const namespace = { name: "team", labels: { team: "cloud" } };

  // The provider fails to create an object that already exists. A foreign namespace therefore never enters the state,
  // and `destroy` never deletes it.
  it("is declared for creation, and never patched, imported or read", async () => {
    const deployment = await deploy(args, { namespace });
    const namespaces = deployment.resources.filter(({ type }) => type.includes("/v1:Namespace"));
    const seen = namespaces.map(({ type, importId }) => [type, importId]);
    expect(seen).to.deep.equal([["kubernetes:core/v1:Namespace", ""]]);
  });

  it("is a dependency of every namespaced object, so a rejected namespace stays unchanged", async () => {
    const deployment = await deploy(args, { namespace });
    const inside = deployment.resources.filter(
      ({ inputs, type }) => type.startsWith("kubernetes:") && getAt(inputs, "metadata.namespace"),
    );
    expect(inside.length).to.be.greaterThan(4);
    for (const { dependencies, name } of inside) {
      const onNamespace = dependencies.filter((urn) => urn.endsWith("::one-namespace"));
      expect(onNamespace, name).to.have.length(1);
    }
  });
});

describe("an existing namespace", () => {
  const team = { name: "team", labels: { team: "cloud" } };
  const args = { ...minimal, namespace: "team" };

  function buildNamespace(level: string): object {
    return { name: "team", labels: { "pod-security.kubernetes.io/enforce": level } };
  }

  for (const preview of [true, false]) {
    describe(preview ? "in a preview" : "in an update", () => {
      const name = { "kubernetes.io/metadata.name": "team" };
      itDeploys({
        "keeps its labels and annotations": {
          args,
          where: { preview, namespace: team },
          objects: {
            "NamespacePatch one-namespace": { metadata: { name: "team" } },
            "NamespacePatch one-namespace-exists": { metadata: { name: "team", labels: name } },
          },
        },
        "is labeled if an earlier `destroy` retained it": {
          args,
          where: { preview, namespace: { name: "team", labels } },
          objects: { "NamespacePatch one-namespace": { [enforce]: "restricted" } },
        },
      });

      it("causes a warning if its Pod Security level is looser", async () => {
        for (const namespace of [team, buildNamespace("baseline"), buildNamespace("privileged")]) {
          const { warnings } = await deploy(args, { preview, namespace });
          expect(warnings.join()).to.match(
            /^namespace: "team" wasn't created by this stack.*complies with "restricted"/,
          );
        }
        const { warnings } = await deploy(args, {
          preview,
          namespace: buildNamespace("restricted"),
        });
        expect(warnings).to.deep.equal([]);
      });

      for (const level of ["baseline", "restricted"]) {
        itDeploys({
          [`is rejected before the StatefulSet is created if Pod Security forbids the pod (${level})`]:
            {
              args: { ...args, hostname: "node1.example.net", expose: { hostNetwork: true } },
              where: { preview, namespace: buildNamespace(level) },
              objects: { "StatefulSet one": undefined },
              refusal:
                /namespace: "team" wasn't created by this stack.*Pod Security "\w+", but `expose\.hostNetwork` requires "privileged"\. Use another namespace/,
            },
        });
      }
    });
  }
});
