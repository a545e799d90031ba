import { expect } from "chai";
import { up } from "../../../cli/commands/up/command";
import { getProviderObjectId } from "../../../cli/lib/adopt/providerState/objects";
import { getKind, getName } from "../../../cli/lib/kubernetes/objects";
import type { CommandResult } from "../../../cli/lib/pulumi/commandContext";
import type { DesiredState } from "../../../cli/lib/pulumi/desiredState";
import { type JsonObject, getObject, getObjects, getString } from "../../../cli/lib/util/json";
import {
  getFrontEndDesiredState,
  evaluateFrontEnd,
  stripClaimTemplateKinds,
} from "../../support/cli/desiredState";
import { buildLiveObjects, liveSecretValues, liveObjectUid } from "../../support/cli/liveObjects";
import { useCliWithFakeCluster } from "../../support/kubernetes/fakeApiServer";

describe("`up` on a stack whose state is lost", () => {
  const { operation, cluster } = useCliWithFakeCluster();
  const { pulumi } = operation;
  let stack: DesiredState;

  before(async () => {
    stack = await getFrontEndDesiredState();
  });

  beforeEach(() => {
    pulumi.backends["https://cloud"] = { dev: {} };
    pulumi.commands.length = 0;
    pulumi.imported = undefined;
    operation.logged.length = 0;
    deploy(stack);
  });

  /** Fills the cluster with what a stack declares. */
  function deploy(stack: DesiredState): void {
    cluster.objects.push(...buildLiveObjects(stack));
  }

  const upWith = (line: string, declared: DesiredState | Error = stack): Promise<CommandResult> =>
    operation.runWithState(up, declared, line);
  const frontEnd = (): JsonObject =>
    cluster.objects.find((item) => getKind(item) === "StatefulSet" && getName(item) === "one") ??
    {};
  const resources = (): JsonObject[] => getObjects(pulumi.imported, "deployment", "resources");

  it("adopts the front-end with its passwords and keys, then runs the update", async () => {
    const { code, text } = await upWith("--yes");
    expect(code, text).to.equal(0);
    expect(operation.logged.join("\n")).to.match(
      /this front-end is running: one in namespace one \(OpenNebula 7\.4\.0, /,
    );
    const named = (name: string): JsonObject =>
      resources().find((item) => getString(item, "urn")?.endsWith(`::${name}`)) ?? {};
    const secret = (name: string, output: string): string | undefined =>
      getString(named(name), "outputs", output, "plaintext");
    expect(secret("one-password", "result")).to.equal('"the-password-that-users-know"');
    expect(secret("one-backup-password", "result")).to.equal('"the-password-of-the-backups"');
    expect(secret("one-ssh-key", "privateKeyOpenssh")).to.contain("PRIVATE KEY");
    expect(named("one-credentials")["id"]).to.match(/^one\/one-credentials-[0-9a-f]{8}$/);
    expect(pulumi.commands.at(-1)).to.match(/^up --stack dev --yes/);
  });

  it("imports secrets as secrets, and parents and providers before their dependents", async () => {
    await upWith("--yes");
    const known = new Set<string>();
    for (const item of resources()) {
      const [urn = "", parent, provider] = ["urn", "parent", "provider"].map((key) =>
        getString(item, key),
      );
      for (const needed of [parent, provider]) {
        if (needed !== undefined) expect(known, `${urn} needs ${needed}`).to.include(needed);
      }
      known.add(urn).add(`${urn}::${getString(item, "id") ?? ""}`);
    }
    const open = JSON.stringify(resources(), (key, value: unknown) =>
      key === "plaintext" ? undefined : value,
    );
    for (const text of Object.values(liveSecretValues)) {
      expect(open).not.to.contain(text).and.not.to.contain(Buffer.from(text).toString("base64"));
    }
  });

  it("records the live value of each declared field, so that nothing is updated", async () => {
    await upWith("--yes");
    expectSameFields();
  });

  it("adopts the PVCs and RBAC objects of several replicas", async () => {
    const datastores = { accessMode: "ReadWriteMany" } as const;
    const replicated = await evaluateFrontEnd({ replicas: 3, storage: { datastores } });
    cluster.objects.length = 0;
    deploy(replicated);
    await upWith("--yes", replicated);
    expectSameFields();
    const pvcs = resources()
      .map((item) => getString(item, "id") ?? "")
      .filter((id) => id.includes("/data-one-"));
    expect(pvcs).to.have.members(["one/data-one-0", "one/data-one-1", "one/data-one-2"]);
    const missing = (replicated.registrations ?? []).filter(
      ({ urn, existing }) => !existing && !resources().some((item) => item["urn"] === urn),
    );
    // `up` recreates the backup password patch. Under another patch's field manager, it would remove that patch's
    // fields. The CA's key was only in the state, so the CA and its certificate are new too.
    expect(missing.map(({ type, name }) => `${type.replace(/.*:/, "")} ${name}`)).to.have.members([
      "SecretPatch one-backup-passwords",
      "PrivateKey one-tls-ca",
      "SelfSignedCert one-tls-ca",
      "CertRequest one-tls",
      "LocallySignedCert one-tls",
    ]);
  });

  function expectSameFields(): void {
    const objects = new Map(
      cluster.objects.map((item) => [`${getKind(item)} ${getProviderObjectId(item)}`, item]),
    );
    const compared = resources().filter(
      (item) =>
        getString(item, "type")?.startsWith("kubernetes:") &&
        getKind(getObject(item, "inputs")) !== "Secret",
    );
    for (const item of compared) {
      const id = getString(item, "id") ?? "";
      const { metadata: _, ...declared } = getObject(item, "inputs");
      const { metadata: __, ...live } = objects.get(`${getKind(declared)} ${id}`) ?? {};
      expect(declared, id).to.deep.equal(stripClaimTemplateKinds(live));
    }
    expect(compared).to.have.length.greaterThan(20);
  }

  it("doesn't import again on the next run", async () => {
    await upWith("--yes");
    pulumi.imported = undefined;
    expect((await upWith("--yes")).code).to.equal(0);
    expect(pulumi.imported).to.equal(undefined);
  });

  it("adopts without a prompt after an interrupted `up` of the same stack", async () => {
    await upWith("--yes");
    const created = resources().filter(({ type }) => type !== "kubernetes:apps/v1:StatefulSet");
    pulumi.backends["https://cloud"] = { dev: { resources: created } };
    expect((await upWith("")).code).to.equal(0);
    expect(resources().map(({ type }) => type)).to.include("kubernetes:apps/v1:StatefulSet");
  });

  it("adopts the front-end if the state predates the last credential rotation", async () => {
    await upWith("--yes");
    const old = JSON.stringify(resources())
      .replaceAll(/one-credentials-[0-9a-f]{8}/g, "one-credentials-00000000")
      .replaceAll("the-password-that-users-know", "the-password-of-last-week");
    pulumi.backends["https://cloud"] = { dev: { resources: JSON.parse(old) as JsonObject[] } };
    operation.logged.length = 0;
    expect((await upWith("--yes")).code).to.equal(0);
    expect(operation.logged.join("\n")).to.contain(
      'state of stack "dev" is older than its front-end',
    );
    const state = JSON.stringify(resources());
    expect(state).to.contain("the-password-that-users-know").and.not.contain("of-last-week");
  });

  it("schedules orphaned objects for deletion, except PVCs", async () => {
    const copyObject = (kind: string): JsonObject => {
      const item = cluster.objects.find((object) => getKind(object) === kind) ?? {};
      const metadata = { ...getObject(item, "metadata"), name: `left-${kind.toLowerCase()}` };
      return { ...item, metadata };
    };
    cluster.objects.push(copyObject("ConfigMap"), copyObject("PersistentVolumeClaim"));
    await upWith("--yes");
    const left = resources().filter((item) => getString(item, "urn")?.includes("::left-"));
    expect(left.map(({ id }) => id)).to.deep.equal(["one/left-configmap"]);
  });

  it("keeps the Secret with the passwords of old backups", async () => {
    const plain = await evaluateFrontEnd({ backup: undefined });
    cluster.objects.length = 0;
    deploy(plain);
    const secret =
      structuredClone(cluster.objects.find((item) => getKind(item) === "Secret")) ?? {};
    Object.assign(getObject(secret, "metadata"), { name: "one-backup-passwords" });
    cluster.objects.push(secret);
    await upWith("--yes", plain);
    expect(resources().map(({ id }) => id)).not.to.include("one/one-backup-passwords");
  });

  it("requires confirmation", async () => {
    const { code, text } = await upWith("");
    expect([code, text]).to.deep.equal([
      2,
      "Run npx opennebula-kubernetes up --stack dev --yes to adopt the front-end without a prompt.\n",
    ]);
    expect(pulumi.imported).to.equal(undefined);
  });

  for (const [title, change, expected] of [
    [
      "another stack",
      () => {
        const outputs = { metadata: { uid: liveObjectUid } };
        pulumi.backends["https://cloud"] = { dev: {}, live: { resources: [{ outputs }] } };
      },
      /^StatefulSet one in namespace one belongs to stack "live"\. Use --stack live, or give/,
    ],
    [
      "another field manager",
      () => {
        getObject(frontEnd(), "metadata")["managedFields"] = [{ manager: "argocd-controller" }];
      },
      /was deployed by argocd-controller, not by Pulumi/,
    ],
    [
      "Helm",
      () => {
        getObject(frontEnd(), "metadata", "labels")["app.kubernetes.io/managed-by"] = "Helm";
      },
      /is managed by Helm\. Give this stack's front-end another name or namespace/,
    ],
  ] as const) {
    it(`doesn't adopt a front-end that belongs to ${title}`, async () => {
      change();
      const { code, text } = await upWith("--yes");
      expect(code).to.equal(2);
      expect(text).to.match(expected);
      expect(pulumi.imported).to.equal(undefined);
      expect(pulumi.commands.filter((line) => line.startsWith("up"))).to.deep.equal([]);
    });
  }

  it("doesn't replace a lost database with an empty one without --new-cloud", async () => {
    await upWith("--yes");
    cluster.objects.length = 0;
    const { code, text } = await upWith("--yes --refresh");
    expect(code).to.equal(2);
    expect(text).to.match(
      /^Namespace one is gone, and with it the database of one\. .*restore a backup/,
    );
    const fault = new Error("restore.repository: is missing.");
    expect((await upWith("--yes --refresh", fault)).text).to.match(
      /^Namespace one is gone, .* Fix this first: restore\.repository: is missing\.$/m,
    );
    const claimRef = { name: "data-one-0", namespace: "one", uid: "1" };
    const volume = { apiVersion: "v1", kind: "PersistentVolume", metadata: { name: "pv-1" } };
    cluster.objects.push({ ...volume, spec: { claimRef } });
    const backups = { claimRef: { ...claimRef, name: "one-backup" } };
    cluster.objects.push({ ...volume, metadata: { name: "pv-2" }, spec: backups });
    expect((await upWith("--yes")).text).to.match(
      /still exists\. .*\n {2}kubectl patch pv pv-1 .*\n {2}kubectl patch pv pv-2 /,
    );
    cluster.objects.splice(0, 1, {
      ...volume,
      spec: { claimRef: { name: "data-one-0", namespace: "one" } },
    });
    expect((await upWith("--yes --refresh")).code).to.equal(0);
    cluster.objects.length = 0;
    expect((await upWith("--yes --refresh --new-cloud")).code).to.equal(0);
    expect(pulumi.commands.at(-1)).not.to.contain("new-cloud");
  });

  it("detects the lost database after `refresh` has removed it from the state", async () => {
    await upWith("--yes");
    cluster.objects.length = 0;
    const left = resources().filter((item) => !getString(item, "type")?.startsWith("kubernetes:"));
    pulumi.backends["https://cloud"] = { dev: { resources: left } };
    expect((await upWith("--yes")).text).to.match(/^Namespace one is gone, and with it the/);
    expect((await upWith("--yes --new-cloud")).code).to.equal(0);
    // Simulate a first `up` that never completed.
    const incomplete = left.map((item) => ({ ...item, outputs: {} }));
    pulumi.backends["https://cloud"] = { dev: { resources: incomplete } };
    expect((await upWith("--yes")).code).to.equal(0);
  });
});
