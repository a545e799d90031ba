import { expect } from "chai";
import { up } from "../../cli/commands/up/command";
import { idOf } from "../../cli/lib/adopt/objectState";
import { kindOf, nameOf } from "../../cli/lib/kubernetes/objectMeta";
import type { Answer } from "../../cli/lib/pulumi/commandContext";
import type { RehearsedStack } from "../../cli/lib/pulumi/desiredState";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../cli/lib/util/json";
import { operationOnCluster } from "../support/apiStub";
import { frontEndStack, rehearseFrontEnd, withPlainTemplates } from "../support/declaredStack";
import { deployedObjects, kept, uid } from "../support/deployedObjects";

describe("`up` of a stack whose state is lost", () => {
  const { operation, cluster } = operationOnCluster();
  const { pulumi } = operation;
  let stack: RehearsedStack;

  before(async () => {
    stack = await frontEndStack();
  });

  beforeEach(() => {
    pulumi.backends["https://cloud"] = { dev: {} };
    pulumi.ran.length = 0;
    pulumi.imported = undefined;
    operation.said.length = 0;
    deploy(stack);
  });

  /** Fills the cluster with what a stack declares. */
  function deploy(stack: RehearsedStack): void {
    cluster.objects.push(...deployedObjects(stack));
  }

  const upWith = (line: string, declared: RehearsedStack | Error = stack): Promise<Answer> =>
    operation.look(up, declared, line);
  const frontEnd = (): JsonObject =>
    cluster.objects.find((one) => kindOf(one) === "StatefulSet" && nameOf(one) === "one") ?? {};
  const resources = (): JsonObject[] => objectsAt(pulumi.imported, "deployment", "resources");

  it("takes the front-end over with its passwords and keys, and then goes on", async () => {
    const { code, text } = await upWith("--yes");
    expect(code, text).to.equal(0);
    expect(operation.said.join("\n")).to.match(
      /this front-end runs: one in namespace one \(OpenNebula 7\.4\.0, /,
    );
    const named = (name: string): JsonObject =>
      resources().find((one) => textAt(one, "urn")?.endsWith(`::${name}`)) ?? {};
    const secret = (name: string, output: string): string | undefined =>
      textAt(named(name), "outputs", output, "plaintext");
    expect(secret("one-password", "result")).to.equal('"the-password-that-users-know"');
    expect(secret("one-backup-password", "result")).to.equal('"the-password-of-the-backups"');
    expect(secret("one-ssh-key", "privateKeyOpenssh")).to.contain("PRIVATE KEY");
    expect(named("one-credentials")["id"]).to.match(/^one\/one-credentials-[0-9a-f]{8}$/);
    expect(pulumi.ran.at(-1)).to.match(/^up --stack dev --yes/);
  });

  it("has each secret encrypted, and each parent and provider before what needs it", async () => {
    await upWith("--yes");
    const known = new Set<string>();
    for (const one of resources()) {
      const [urn = "", parent, provider] = ["urn", "parent", "provider"].map((key) =>
        textAt(one, key),
      );
      for (const needed of [parent, provider]) {
        if (needed !== undefined) expect(known, `${urn} needs ${needed}`).to.include(needed);
      }
      known.add(urn).add(`${urn}::${textAt(one, "id") ?? ""}`);
    }
    const open = JSON.stringify(resources(), (key, value: unknown) =>
      key === "plaintext" ? undefined : value,
    );
    for (const text of Object.values(kept)) {
      expect(open).not.to.contain(text).and.not.to.contain(Buffer.from(text).toString("base64"));
    }
  });

  it("has each declared field as it is in the cluster, so that nothing is updated", async () => {
    await upWith("--yes");
    expectSameFields();
  });

  it("has the volumes and roles of several replicas, too", async () => {
    const datastores = { accessMode: "ReadWriteMany" } as const;
    const replicated = await rehearseFrontEnd({ replicas: 3, storage: { datastores } });
    cluster.objects.length = 0;
    deploy(replicated);
    await upWith("--yes", replicated);
    expectSameFields();
    const claims = resources()
      .map((one) => textAt(one, "id") ?? "")
      .filter((id) => id.includes("/data-one-"));
    expect(claims).to.have.members(["one/data-one-0", "one/data-one-1", "one/data-one-2"]);
    const lacking = (replicated.registrations ?? []).filter(
      ({ urn, existing }) => !existing && !resources().some((one) => one["urn"] === urn),
    );
    // `up` adds the backups' passwords anew: by the field manager of another patch, it would remove that one's.
    expect(lacking.map(({ name }) => name)).to.deep.equal(["one-backup-passwords"]);
  });

  function expectSameFields(): void {
    const objects = new Map(cluster.objects.map((one) => [`${kindOf(one)} ${idOf(one)}`, one]));
    const compared = resources().filter(
      (one) =>
        textAt(one, "type")?.startsWith("kubernetes:") &&
        kindOf(objectAt(one, "inputs")) !== "Secret",
    );
    for (const one of compared) {
      const id = textAt(one, "id") ?? "";
      const { metadata: _, ...declared } = objectAt(one, "inputs");
      const { metadata: __, ...live } = objects.get(`${kindOf(declared)} ${id}`) ?? {};
      expect(declared, id).to.deep.equal(withPlainTemplates(live));
    }
    expect(compared).to.have.length.greaterThan(20);
  }

  it("does nothing more the next time", async () => {
    await upWith("--yes");
    pulumi.imported = undefined;
    expect((await upWith("--yes")).code).to.equal(0);
    expect(pulumi.imported).to.equal(undefined);
  });

  it("goes on without a question where its own `up` was interrupted", async () => {
    await upWith("--yes");
    const made = resources().filter(({ type }) => type !== "kubernetes:apps/v1:StatefulSet");
    pulumi.backends["https://cloud"] = { dev: { resources: made } };
    expect((await upWith("")).code).to.equal(0);
    expect(resources().map(({ type }) => type)).to.include("kubernetes:apps/v1:StatefulSet");
  });

  it("is as lost where the state is from before the last change of passwords and keys", async () => {
    await upWith("--yes");
    const old = JSON.stringify(resources())
      .replaceAll(/one-credentials-[0-9a-f]{8}/g, "one-credentials-00000000")
      .replaceAll("the-password-that-users-know", "the-password-of-last-week");
    pulumi.backends["https://cloud"] = { dev: { resources: JSON.parse(old) as JsonObject[] } };
    operation.said.length = 0;
    expect((await upWith("--yes")).code).to.equal(0);
    expect(operation.said.join("\n")).to.contain(
      'state of stack "dev" is older than its front-end',
    );
    const state = JSON.stringify(resources());
    expect(state).to.contain("the-password-that-users-know").and.not.contain("of-last-week");
  });

  it("deletes what nothing uses any more, but no volume", async () => {
    const like = (kind: string): JsonObject => {
      const one = cluster.objects.find((object) => kindOf(object) === kind) ?? {};
      const metadata = { ...objectAt(one, "metadata"), name: `left-${kind.toLowerCase()}` };
      return { ...one, metadata };
    };
    cluster.objects.push(like("ConfigMap"), like("PersistentVolumeClaim"));
    await upWith("--yes");
    const left = resources().filter((one) => textAt(one, "urn")?.includes("::left-"));
    expect(left.map(({ id }) => id)).to.deep.equal(["one/left-configmap"]);
  });

  it("leaves the passwords of old backups where they are", async () => {
    const plain = await rehearseFrontEnd({ ...{ backup: undefined } });
    cluster.objects.length = 0;
    deploy(plain);
    const secret = structuredClone(cluster.objects.find((one) => kindOf(one) === "Secret")) ?? {};
    Object.assign(objectAt(secret, "metadata"), { name: "one-backup-passwords" });
    cluster.objects.push(secret);
    await upWith("--yes", plain);
    expect(resources().map(({ id }) => id)).not.to.include("one/one-backup-passwords");
  });

  it("asks first", async () => {
    const { code, text } = await upWith("");
    expect([code, text]).to.deep.equal([
      2,
      "Run npx opennebula-kubernetes up --stack dev --yes to take it over without a question.\n",
    ]);
    expect(pulumi.imported).to.equal(undefined);
  });

  for (const [title, change, refusal] of [
    [
      "of another stack",
      () => {
        const outputs = { metadata: { uid } };
        pulumi.backends["https://cloud"] = { dev: {}, live: { resources: [{ outputs }] } };
      },
      /^StatefulSet one in namespace one belongs to stack "live"; use --stack live, or give/,
    ],
    [
      "of another tool",
      () => {
        objectAt(frontEnd(), "metadata")["managedFields"] = [{ manager: "argocd-controller" }];
      },
      /was deployed by argocd-controller, and not by Pulumi/,
    ],
    [
      "of somebody else",
      () => {
        objectAt(frontEnd(), "metadata", "labels")["app.kubernetes.io/managed-by"] = "Helm";
      },
      /is managed by Helm; give this stack's front-end another name or namespace/,
    ],
  ] as const) {
    it(`leaves alone what is ${title}`, async () => {
      change();
      const { code, text } = await upWith("--yes");
      expect(code).to.equal(2);
      expect(text).to.match(refusal);
      expect(pulumi.imported).to.equal(undefined);
      expect(pulumi.ran.filter((line) => line.startsWith("up"))).to.deep.equal([]);
    });
  }

  it("begins no empty cloud where the database is gone, unless somebody wants that", async () => {
    await upWith("--yes");
    cluster.objects.length = 0;
    const { code, text } = await upWith("--yes --refresh");
    expect(code).to.equal(2);
    expect(text).to.match(
      /^The namespace one is gone, and with it the database of one: .*restore a backup/,
    );
    const fault = new Error("restore.repository: is missing.");
    expect((await upWith("--yes --refresh", fault)).text).to.match(
      /^The namespace one is gone, .* correct this first: restore\.repository: is missing\.$/m,
    );
    const claimRef = { name: "data-one-0", namespace: "one", uid: "1" };
    const volume = { apiVersion: "v1", kind: "PersistentVolume", metadata: { name: "pv-1" } };
    cluster.objects.push({ ...volume, spec: { claimRef } });
    expect((await upWith("--yes")).text).to.match(
      /still there: .* run kubectl patch pv pv-1 --type merge/,
    );
    cluster.objects.splice(0, 1, { ...volume, spec: { claimRef: { ...claimRef, uid: "" } } });
    expect((await upWith("--yes --refresh")).code).to.equal(0);
    cluster.objects.length = 0;
    expect((await upWith("--yes --refresh --new-cloud")).code).to.equal(0);
    expect(pulumi.ran.at(-1)).not.to.contain("new-cloud");
  });

  it("begins none either after a `refresh`, by which the state forgets what was deleted", async () => {
    await upWith("--yes");
    cluster.objects.length = 0;
    const left = resources().filter((one) => !textAt(one, "type")?.startsWith("kubernetes:"));
    pulumi.backends["https://cloud"] = { dev: { resources: left } };
    expect((await upWith("--yes")).text).to.match(/^The namespace one is gone, and with it the/);
    expect((await upWith("--yes --new-cloud")).code).to.equal(0);
    // The first `up` has never ended.
    const begun = left.map((one) => ({ ...one, outputs: {} }));
    pulumi.backends["https://cloud"] = { dev: { resources: begun } };
    expect((await upWith("--yes")).code).to.equal(0);
  });
});
