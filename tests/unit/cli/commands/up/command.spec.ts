import { existsSync, mkdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { kubeconfigOf, Operation } from "../../../../support/operation";
import type { StubStack } from "../../../../support/pulumiStub";

const server = "https://one.example.net:6443";
const other = kubeconfigOf("https://b", "b");
const elsewhere = { "kubernetes:kubeconfig": other };
const secret = { "kubernetes:kubeconfig": { secret: other } };
const encrypted = { mine: { kubeconfig: { plaintext: JSON.stringify(other) } } };

describe("up, preview, refresh and destroy", () => {
  let operation: Operation;

  beforeEach(() => {
    operation = new Operation();
    operation.writeKubeconfig(server);
  });

  /** Gives the stack dev to the backend that the user is logged in to. */
  function deployed(stack: StubStack = {}): void {
    operation.pulumi.backends["https://cloud"] = { dev: stack };
  }

  describe("Pulumi", () => {
    it("runs on the stack, which up makes if need be", async () => {
      for (const line of ["up --yes", "up"]) expect((await operation.run(line)).code).to.equal(0);
      // Without a terminal, Pulumi says itself that nobody can be asked.
      const up = ["preview --stack dev", "up --stack dev --yes --skip-preview", "up --stack dev"];
      expect(operation.pulumi.ran).to.deep.equal(["stack select --create dev", ...up]);
    });

    it("makes no stack only to destroy it", async () => {
      operation.pulumi.codes["stack"] = 6;
      expect((await operation.run("destroy")).code).to.equal(6);
      expect(operation.pulumi.ran).to.deep.equal(["stack select dev"]);
    });

    it("gives its exit code", async () => {
      deployed();
      operation.pulumi.codes["up"] = 7;
      expect((await operation.run("up")).code).to.equal(7);
    });

    it("doesn't take npm's own --yes for the user's, and says so", async () => {
      deployed();
      const { said } = await operation.run("destroy", { npm_config_yes: "true" });
      expect(said).to.contain("write npx opennebula-kubernetes destroy --yes");
      expect(operation.pulumi.ran).to.deep.equal(["destroy --stack dev"]);
    });

    it("is told to be too old, and not that it knows no stack", async () => {
      operation.write(
        "Pulumi.yaml",
        'name: sample\nruntime: nodejs\nrequiredPulumiVersion: ">=3.248.0"\n',
      );
      operation.pulumi.answer = { code: 255, stdout: "", stderr: "error: no stack named 'dev'\n" };
      expect((await operation.run("up")).said).to.contain("Pulumi refuses: no stack named 'dev'");
      operation.pulumi.version = "3.225.1";
      expect((await operation.run("up")).said).to.match(
        /Pulumi 3\.225\.1 is older than 3\.248\.0, which Pulumi\.yaml requires; upgrade it/,
      );
      expect(operation.pulumi.ran).to.deep.equal([]);
    });

    it("stops where Pulumi can't say what it knows", async () => {
      operation.pulumi.answer = { code: 1, stdout: "", stderr: "error: getting stack: 500\n" };
      expect((await operation.run("up")).said).to.contain("getting stack: 500");
      expect(operation.pulumi.ran).to.deep.equal([]);
    });
  });

  describe("the cluster that is named", () => {
    const stacks: readonly (readonly [string, line: string, StubStack, told: string])[] = [
      ["the current context's", "up", {}, `to kube context "sample" (${server}).`],
      ["that of the stack's file", "up", { config: elsewhere }, 'to kube context "b" (https://b).'],
      ["that of a secret", "preview", { config: secret }, '"b" (https://b)'],
      ["that of the program's provider", "up", { providers: { mine: { kubeconfig: other } } }, "b"],
      ["that of an encrypted provider", "refresh", { providers: encrypted }, "reads kube context"],
    ];
    for (const [title, line, stack, told] of stacks) {
      it(`is ${title}`, async () => {
        deployed(stack);
        const { said } = await operation.run(line, { PULUMI_CONFIG_PASSPHRASE: "" });
        expect(said).to.contain('Stack "dev": ').and.contain(told);
      });
    }

    for (const [title, stack, variables, told] of [
      ["an ESC environment's", {}, { KUBECONFIG: "b" }, 'kube context "b" (https://b)'],
      ["the stack's before that", { config: elsewhere }, { KUBECONFIG: "gone" }, '"b" (https://b)'],
      ["hidden with a secret path", {}, { KUBECONFIG: { secret: "b" } }, "encrypted kubeconfig"],
    ] as const) {
      it(`is ${title}`, async () => {
        // The provider runs in the program's folder.
        operation.write("program/b", kubeconfigOf("https://b", "b"));
        deployed({ ...stack, variables });
        for (const command of ["up", "preview", "destroy"]) {
          expect((await operation.run(command)).said).to.contain(told);
        }
        expect(operation.pulumi.env["KUBECONFIG"]).to.equal(operation.env["KUBECONFIG"]);
      });
    }

    it("is where the objects are to be, or where they are if only the state decides", async () => {
      deployed({ config: elsewhere, providers: { default_4: {} } });
      const told = async (line: string): Promise<string> => (await operation.run(line)).said;
      expect(await told("destroy")).to.contain(`deletes from kube context "sample" (${server})`);
      expect(await told("destroy --run-program")).to.contain('deletes from kube context "b"');
      expect(await told("up")).to.contain(
        'deploys to kube context "b" (https://b). Its present objects are in kube context "sample"',
      );
    });

    it("isn't known where Pulumi will ask for a passphrase", async () => {
      deployed({ config: secret });
      expect((await operation.run("up")).said).to.contain("the stack's encrypted kubeconfig");
      expect(operation.pulumi.ran).to.deep.equal(["up --stack dev"]);
    });

    it("is missed before Pulumi changes anything", async () => {
      deployed();
      const missing = await operation.run("up", { KUBECONFIG: "" });
      expect(missing.said).to.contain("There is no cluster to connect to");
      deployed({ providers: { default: { context: "gone" } } });
      const gone = await operation.run("destroy");
      expect(gone.said).to.match(/no context "gone".*add --run-program/);
      expect(operation.pulumi.ran).to.deep.equal([]);
    });

    it("is the same for the provider, which runs in another folder", async () => {
      deployed();
      await operation.run("up", { KUBECONFIG: "kubeconfig" });
      expect(operation.pulumi.env["KUBECONFIG"]).to.equal(join(operation.folder, "kubeconfig"));
    });
  });

  describe("destroy", () => {
    const object = (type: string, name: string, more: JsonObject = {}): JsonObject => ({
      type: `kubernetes:core/v1:${type}`,
      inputs: { metadata: type === "Namespace" ? { name } : { name, namespace: "one" } },
      ...more,
    });
    const [data, backups] = [
      object("PersistentVolumeClaim", "data-one-0"),
      object("PersistentVolumeClaimPatch", "one-backup", { retainOnDelete: true }),
    ];
    for (const [title, resources, told] of [
      ["stay", [backups], " Volumes that stay: one-backup."],
      ["go", [data], " Volumes that go, with all data: data-one-0."],
      [
        "go with their namespace",
        [object("Namespace", "one"), data, backups],
        " data-one-0 and one-",
      ],
      [
        "stay with it",
        [object("Namespace", "one", { retainOnDelete: true }), data, backups],
        "all data: data-one-0. Volumes that stay: one-backup.",
      ],
    ] as const) {
      it(`says which volumes ${title}`, async () => {
        deployed({ resources });
        expect((await operation.run("destroy")).said)
          .to.contain(`(${server}).`)
          .and.contain(told);
        for (const line of ["up", "destroy --target urn:a"]) {
          expect((await operation.run(line)).said).not.to.contain("Volumes");
        }
      });
    }
  });

  describe("the state", () => {
    const local = (): string => `file://${operation.folder}`;
    const folder = (): string => join(operation.folder, ".pulumi");
    const passphrase = (): string =>
      join(operation.home, ".config/opennebula-kubernetes/passphrase");

    beforeEach(() => {
      operation.pulumi.login = undefined;
    });

    it("is kept in the project only if that is asked for", async () => {
      const { said } = await operation.run("up");
      expect(said).to.contain("pulumi login, or npx opennebula-kubernetes up --local-state");
      expect((await operation.run("destroy --local-state")).said).to.contain("isn't logged in");
      expect([folder(), passphrase()].filter((path) => existsSync(path))).to.deep.equal([]);
      expect(operation.pulumi.ran).to.deep.equal([]);
    });

    it("stays there, for the user only, with a passphrase that is made once", async () => {
      await operation.run("up --local-state");
      const made = readFileSync(passphrase(), "utf8");
      expect(made).to.match(/^[\w-]{43}$/);
      expect(statSync(passphrase()).mode & 0o777).to.equal(0o600);
      expect(statSync(folder()).mode & 0o777).to.equal(0o700);
      expect((await operation.run("up")).code).to.equal(0);
      expect(operation.pulumi.env).to.include({
        PULUMI_BACKEND_URL: local(),
        PULUMI_CONFIG_PASSPHRASE_FILE: passphrase(),
      });
      expect(readFileSync(passphrase(), "utf8")).to.equal(made);
    });

    for (const [variables, isMade] of [
      [{ PULUMI_CONFIG_PASSPHRASE: "" }, false],
      [{ PULUMI_CONFIG_PASSPHRASE_FILE: "mine" }, false],
      [{ PULUMI_CONFIG_PASSPHRASE_FILE: "" }, true],
    ] as const) {
      it(`${isMade ? "gets" : "needs"} ${isMade ? "a" : "no"} passphrase with ${JSON.stringify(variables)}`, async () => {
        await operation.run("up --local-state", variables);
        expect(existsSync(passphrase())).to.equal(isMade);
      });
    }

    it("gets no new passphrase where its own is missing", async () => {
      mkdirSync(folder());
      await operation.run("up --local-state");
      expect(operation.pulumi.env).to.include({ PULUMI_BACKEND_URL: local() });
      expect(existsSync(passphrase())).to.equal(false);
      for (const [variables, isTold] of [
        [{}, true],
        [{ PULUMI_CONFIG_PASSPHRASE: "mine" }, false],
      ] as const) {
        const { said } = await operation.run("preview", variables);
        expect(said.includes(`isn't in ${passphrase()}, so Pulumi asks for it`)).to.equal(isTold);
      }
    });

    it("is in the backend that Pulumi is set to, by whatever means", async () => {
      operation.pulumi.login = "s3://states";
      await operation.run("up --local-state", { PULUMI_BACKEND_URL: "", PULUMI_ACCESS_TOKEN: "" });
      expect(operation.pulumi.env["PULUMI_BACKEND_URL"]).to.equal("");
      expect(operation.pulumi.backends).to.have.all.keys("s3://states");
      expect(existsSync(folder())).to.equal(false);
    });

    it("isn't begun a second time in another backend", async () => {
      await operation.run("up --local-state");
      operation.pulumi.login = "https://cloud";
      const { said } = await operation.run("up");
      expect(said).to.contain(`The state of stack "dev" is in ${folder()}`);
      operation.pulumi.backends["https://cloud"] = { dev: {} };
      expect((await operation.run("up")).code).to.equal(0);
    });
  });
});
