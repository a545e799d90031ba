import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { rejectUnmanagedNamespace } from "../../components/kubernetes/namespace";
import { itDeploys } from "../support/deploys";
import { deploy, oneOf } from "../support/mocks";
import { minimal } from "../support/scenarios";
import { at } from "../support/wire";

/** Labels of a namespace that this front-end made. */
const labels = {
  "app.kubernetes.io/managed-by": "opennebula-kubernetes",
  "app.kubernetes.io/instance": "one",
};
const enforce = "metadata.labels.pod-security.kubernetes.io/enforce";

describe("the namespace", () => {
  const stays = { "NamespacePatch one-namespace": {}, "Namespace one-namespace": undefined };
  const goes = { "NamespacePatch one-namespace": undefined, "Namespace one-namespace": {} };
  const storage = { retain: false };
  const key = { accessKeyId: "id", secretAccessKey: "key" };
  itDeploys({
    "is called like the front-end by default, and stays with the data in it": {
      objects: {
        "NamespacePatch one-namespace": {
          "metadata.name": "one",
          "metadata.annotations": { "pulumi.com/patchForce": "true" },
        },
      },
    },
    "goes with `pulumi destroy` when the data may go": { args: { storage }, objects: goes },
    "stays when only the data may go, and backups have a volume in it": {
      args: { storage, backup: {} },
      objects: { ...stays, "PersistentVolumeClaim one-data": {} },
    },
    "stays when backups of virtual machines have a volume in it": {
      args: { storage, vmBackup: { repository: { volume: {} } } },
      objects: { ...stays, "PersistentVolumeClaimPatch one-vm-backup": {} },
    },
    "stays with a claim that the user made": {
      args: { storage: { ...storage, datastores: { existingClaim: "images" } } },
      objects: stays,
    },
    "goes when backups are elsewhere": {
      args: { storage, backup: { repository: { s3: { bucket: "backups", ...key } } } },
      objects: goes,
    },
    "enforces nothing that the node's network would break": {
      args: { hostname: "node1", expose: { hostNetwork: true } },
      objects: { "NamespacePatch one-namespace": { [enforce]: "privileged" } },
    },
    "enforces Pod Security restricted, whatever a label of the user says": {
      args: { labels: { "pod-security.kubernetes.io/enforce": "privileged", team: "cloud" } },
      objects: {
        "NamespacePatch one-namespace": {
          [enforce]: "restricted",
          "metadata.labels.team": "cloud",
        },
      },
    },
    "stays as it is when it is the user's own": {
      args: { namespace: "cloud", createNamespace: false },
      objects: {
        "NamespacePatch one-namespace": undefined,
        "NamespacePatch one-namespace-exists": undefined,
      },
      outputs: { namespace: "cloud" },
    },
  });
});

describe("what `destroy` is to leave from now on, or to delete", () => {
  // Without aliases the engine would delete the old resource, and the data with it.
  for (const [retain, now, before] of [
    [true, "Patch", ""],
    [false, "", "Patch"],
  ] as const) {
    it(`is taken over with \`retain: ${retain}\``, async () => {
      const storage = { retain, datastores: { size: "1Gi" } };
      const deployment = await deploy({ ...minimal, storage });
      for (const [type, name] of [
        ["Namespace", "one-namespace"],
        ["PersistentVolumeClaim", "one-data"],
        ["PersistentVolumeClaim", "one-datastores"],
      ] as const) {
        const { aliases, parent } = oneOf(deployment, `kubernetes:core/v1:${type}${now}`, name);
        const former = { name: "", type: `kubernetes:core/v1:${type}${before}`, parent };
        expect(aliases).to.deep.equal([former]);
      }
    });
  }

  it("isn't a namespace that somebody else made", () => {
    rejectUnmanagedNamespace("one", { metadata: { labels } });
    rejectUnmanagedNamespace("one", { metadata: { labels: pulumi.output(labels) } });
    for (const metadata of [
      {},
      { labels: {} },
      { labels: { ...labels, "app.kubernetes.io/instance": "two" } },
    ]) {
      expect(() => {
        rejectUnmanagedNamespace("one", { metadata });
      }).to.throw("`destroy` would delete it with everything in it. Set `createNamespace: false`");
    }
  });
});

describe("namespace that exists, when the data may go", () => {
  const args = { ...minimal, namespace: "team", storage: { retain: false } };
  const namespace = { name: "team", labels: { team: "cloud" } };

  // The provider refuses to make an object that exists, so a namespace that isn't ours never gets into the state, and
  // `destroy` never deletes it.
  it("is never adopted: it is to be made, not patched, imported or read", async () => {
    const deployment = await deploy(args, { namespace });
    const touching = deployment.resources.filter(({ type }) => type.includes("/v1:Namespace"));
    const seen = touching.map(({ type, importId }) => [type, importId]);
    expect(seen).to.deep.equal([["kubernetes:core/v1:Namespace", ""]]);
  });

  it("holds nothing before it is made, so that a refused one stays as it was", async () => {
    const deployment = await deploy(args, { namespace });
    const inside = deployment.resources.filter(
      ({ inputs, type }) => type.startsWith("kubernetes:") && at(inputs, "metadata.namespace"),
    );
    expect(inside.length).to.be.greaterThan(4);
    for (const { dependencies, name } of inside) {
      const onNamespace = dependencies.filter((urn) => urn.endsWith("::one-namespace"));
      expect(onNamespace, name).to.have.length(1);
    }
  });
});

describe("namespace that exists", () => {
  const team = { name: "team", labels: { team: "cloud" } };
  const args = { ...minimal, namespace: "team" };

  function enforcing(level: string): object {
    return { name: "team", labels: { "pod-security.kubernetes.io/enforce": level } };
  }

  for (const preview of [true, false]) {
    describe(preview ? "at preview" : "at update", () => {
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
        "is labelled when an earlier `destroy` left it": {
          args,
          where: { preview, namespace: { name: "team", labels } },
          objects: { "NamespacePatch one-namespace": { [enforce]: "restricted" } },
        },
      });

      it("is worth a warning when its Pod Security is looser", async () => {
        for (const namespace of [team, enforcing("baseline"), enforcing("privileged")]) {
          const { warnings } = await deploy(args, { preview, namespace });
          expect(warnings.join()).to.match(
            /^namespace: "team" exists and isn't this stack's.*would keep "restricted"/,
          );
        }
        const { warnings } = await deploy(args, { preview, namespace: enforcing("restricted") });
        expect(warnings).to.deep.equal([]);
      });

      for (const level of ["baseline", "restricted"]) {
        itDeploys({
          [`is refused when it can't take the pod, before the pod is made (${level})`]: {
            args: { ...args, hostname: "node1.example.net", expose: { hostNetwork: true } },
            where: { preview, namespace: enforcing(level) },
            objects: { "StatefulSet one": undefined },
            refusal:
              /namespace: "team" exists and isn't this stack's, so its labels stay as they are; it enforces Pod Security "\w+", and expose\.hostNetwork needs "privileged"; give another name/,
          },
        });
      }
    });
  }
});
