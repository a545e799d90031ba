import { existsSync, mkdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { buildKubeconfig, CliHarness } from "../../../../support/cli/cliHarness";
import type { FakeStack } from "../../../../support/cli/fakePulumiCli";

const server = "https://one.example.net:6443";
const other = buildKubeconfig("https://b", "b");
const elsewhere = { "kubernetes:kubeconfig": other };
const secret = { "kubernetes:kubeconfig": { secret: other } };
const encrypted = { mine: { kubeconfig: { plaintext: JSON.stringify(other) } } };

describe("up, preview, refresh and destroy", () => {
  let operation: CliHarness;

  beforeEach(() => {
    operation = new CliHarness();
    operation.writeKubeconfig(server);
  });

  /** Creates the stack "dev" in the backend that the user is logged in to. */
  function createStack(stack: FakeStack = {}): void {
    operation.pulumi.backends["https://cloud"] = { dev: stack };
  }

  describe("running Pulumi", () => {
    it("creates the stack for up if it doesn't exist", async () => {
      for (const line of ["up --yes", "up"]) expect((await operation.run(line)).code).to.equal(0);
      // Without a terminal or --yes, Pulumi itself reports that it can't prompt.
      const up = ["preview --stack dev", "up --stack dev --yes --skip-preview", "up --stack dev"];
      expect(operation.pulumi.commands).to.deep.equal(["stack select --create dev", ...up]);
    });

    it("doesn't create a stack for destroy", async () => {
      operation.pulumi.exitCodes["stack"] = 6;
      expect((await operation.run("destroy")).code).to.equal(6);
      expect(operation.pulumi.commands).to.deep.equal(["stack select dev"]);
    });

    it("returns Pulumi's exit code", async () => {
      createStack();
      operation.pulumi.exitCodes["up"] = 7;
      expect((await operation.run("up")).code).to.equal(7);
    });

    it("reports an outdated Pulumi CLI instead of a missing stack", async () => {
      operation.write(
        "Pulumi.yaml",
        'name: sample\nruntime: nodejs\nrequiredPulumiVersion: ">=3.248.0"\n',
      );
      operation.pulumi.queryResult = {
        code: 255,
        stdout: "",
        stderr: "error: no stack named 'dev'\n",
      };
      expect((await operation.run("up")).log).to.contain("Pulumi failed: no stack named 'dev'");
      operation.pulumi.version = "3.225.1";
      expect((await operation.run("up")).log).to.match(
        /Pulumi 3\.225\.1 is older than 3\.248\.0, which Pulumi\.yaml requires; upgrade it/,
      );
      expect(operation.pulumi.commands).to.deep.equal([]);
    });

    it("stops if Pulumi can't read the stack", async () => {
      operation.pulumi.queryResult = { code: 1, stdout: "", stderr: "error: getting stack: 500\n" };
      expect((await operation.run("up")).log).to.contain("getting stack: 500");
      expect(operation.pulumi.commands).to.deep.equal([]);
    });
  });

  describe("target cluster message", () => {
    const stacks: readonly (readonly [string, line: string, FakeStack, expected: string])[] = [
      ["the current context", "up", {}, `to kube context "sample" (${server}).`],
      ["the stack configuration", "up", { config: elsewhere }, 'to kube context "b" (https://b).'],
      ["a secret kubeconfig", "preview", { config: secret }, '"b" (https://b)'],
      ["an explicit provider", "up", { providers: { mine: { kubeconfig: other } } }, "b"],
      [
        "an encrypted provider",
        "refresh",
        { providers: encrypted },
        "refreshing from kube context",
      ],
    ];
    for (const [title, line, stack, expected] of stacks) {
      it(`names the cluster of ${title}`, async () => {
        createStack(stack);
        const { log: output } = await operation.run(line, { PULUMI_CONFIG_PASSPHRASE: "" });
        expect(output).to.contain('Stack "dev": ').and.contain(expected);
      });
    }

    for (const [title, stack, variables, expected] of [
      [
        "names the cluster of an ESC environment",
        {},
        { KUBECONFIG: "b" },
        'kube context "b" (https://b)',
      ],
      [
        "prefers the stack configuration to an ESC environment",
        { config: elsewhere },
        { KUBECONFIG: "gone" },
        '"b" (https://b)',
      ],
      [
        "doesn't name the cluster if the KUBECONFIG path is secret",
        {},
        { KUBECONFIG: { secret: "b" } },
        "encrypted kubeconfig",
      ],
    ] as const) {
      it(title, async () => {
        // The provider runs in the program's directory.
        operation.write("program/b", buildKubeconfig("https://b", "b"));
        createStack({ ...stack, variables });
        for (const command of ["up", "preview", "destroy"]) {
          expect((await operation.run(command)).log).to.contain(expected);
        }
        expect(operation.pulumi.env["KUBECONFIG"]).to.equal(operation.env["KUBECONFIG"]);
      });
    }

    it("names the configured cluster if the program runs, and otherwise the cluster in the state", async () => {
      createStack({ config: elsewhere, providers: { default_4: {} } });
      const getOutput = async (line: string): Promise<string> => (await operation.run(line)).log;
      expect(await getOutput("destroy")).to.contain(
        `deleting from kube context "sample" (${server})`,
      );
      expect(await getOutput("destroy --run-program")).to.contain('deleting from kube context "b"');
      expect(await getOutput("up")).to.contain(
        'deploying to kube context "b" (https://b). Its existing objects are in kube context "sample"',
      );
    });

    it("doesn't name the cluster if its kubeconfig needs a passphrase", async () => {
      createStack({ config: secret });
      expect((await operation.run("up")).log).to.contain("the stack's encrypted kubeconfig");
      expect(operation.pulumi.commands).to.deep.equal(["up --stack dev"]);
    });

    it("fails before running Pulumi if the cluster isn't configured", async () => {
      createStack();
      const missing = await operation.run("up", { KUBECONFIG: "" });
      expect(missing.log).to.contain("No cluster to connect to");
      createStack({ providers: { default: { context: "gone" } } });
      const gone = await operation.run("destroy");
      expect(gone.log).to.match(/no context "gone".*add --run-program/);
      expect(operation.pulumi.commands).to.deep.equal([]);
    });

    it("passes an absolute KUBECONFIG to the provider, which runs in another directory", async () => {
      createStack();
      await operation.run("up", { KUBECONFIG: "kubeconfig" });
      expect(operation.pulumi.env["KUBECONFIG"]).to.equal(join(operation.directory, "kubeconfig"));
    });
  });

  describe("destroy", () => {
    const object = (type: string, name: string, extra: JsonObject = {}): JsonObject => ({
      type: `kubernetes:core/v1:${type}`,
      inputs: { metadata: type === "Namespace" ? { name } : { name, namespace: "one" } },
      ...extra,
    });
    const [data, backups] = [
      object("PersistentVolumeClaim", "data-one-0"),
      object("PersistentVolumeClaimPatch", "one-backup", { retainOnDelete: true }),
    ];
    for (const [title, resources, expected] of [
      ["are retained", [backups], " Volumes to be retained: one-backup."],
      ["are deleted", [data], " Volumes to be deleted with all their data: data-one-0."],
      [
        "are retained with their namespace",
        [object("Namespace", "one", { retainOnDelete: true }), data, backups],
        "all their data: data-one-0. Volumes to be retained: one-backup.",
      ],
    ] as const) {
      it(`lists the volumes that ${title}`, async () => {
        createStack({ resources });
        expect((await operation.run("destroy")).log)
          .to.contain(`(${server}).`)
          .and.contain(expected);
        for (const line of ["up", "destroy --target urn:a"]) {
          expect((await operation.run(line)).log).not.to.contain("Volumes");
        }
      });
    }
  });

  describe("state backend", () => {
    const local = (): string => `file://${operation.directory}`;
    const stateDir = (): string => join(operation.directory, ".pulumi");
    const passphrase = (): string =>
      join(operation.home, ".config/opennebula-kubernetes/passphrase");

    beforeEach(() => {
      operation.pulumi.login = undefined;
    });

    it("creates a local backend only for up --local-state", async () => {
      const { log: output } = await operation.run("up");
      expect(output).to.contain("pulumi login, or npx opennebula-kubernetes up --local-state");
      expect((await operation.run("destroy --local-state")).log).to.contain("isn't logged in");
      expect([stateDir(), passphrase()].filter((path) => existsSync(path))).to.deep.equal([]);
      expect(operation.pulumi.commands).to.deep.equal([]);
    });

    it("creates a private local backend, and generates its passphrase once", async () => {
      await operation.run("up --local-state");
      const generated = readFileSync(passphrase(), "utf8");
      expect(generated).to.match(/^[\w-]{43}$/);
      expect(statSync(passphrase()).mode & 0o777).to.equal(0o600);
      expect(statSync(stateDir()).mode & 0o777).to.equal(0o700);
      expect((await operation.run("up")).code).to.equal(0);
      expect(operation.pulumi.env).to.include({
        PULUMI_BACKEND_URL: local(),
        PULUMI_CONFIG_PASSPHRASE_FILE: passphrase(),
      });
      expect(readFileSync(passphrase(), "utf8")).to.equal(generated);
    });

    for (const [variables, isGenerated] of [
      [{ PULUMI_CONFIG_PASSPHRASE: "" }, false],
      [{ PULUMI_CONFIG_PASSPHRASE_FILE: "mine" }, false],
      [{ PULUMI_CONFIG_PASSPHRASE_FILE: "" }, true],
    ] as const) {
      it(`generates ${isGenerated ? "a" : "no"} passphrase with ${JSON.stringify(variables)}`, async () => {
        await operation.run("up --local-state", variables);
        expect(existsSync(passphrase())).to.equal(isGenerated);
      });
    }

    it("doesn't replace the missing passphrase of an existing local backend", async () => {
      mkdirSync(stateDir());
      await operation.run("up --local-state");
      expect(operation.pulumi.env).to.include({ PULUMI_BACKEND_URL: local() });
      expect(existsSync(passphrase())).to.equal(false);
      for (const [variables, isReported] of [
        [{}, true],
        [{ PULUMI_CONFIG_PASSPHRASE: "mine" }, false],
      ] as const) {
        const { log: output } = await operation.run("preview", variables);
        expect(output.includes(`isn't in ${passphrase()}, so Pulumi will prompt`)).to.equal(
          isReported,
        );
      }
    });

    it("prefers the backend that Pulumi is logged in to over --local-state", async () => {
      operation.pulumi.login = "s3://states";
      await operation.run("up --local-state", { PULUMI_BACKEND_URL: "", PULUMI_ACCESS_TOKEN: "" });
      expect(operation.pulumi.env["PULUMI_BACKEND_URL"]).to.equal("");
      expect(operation.pulumi.backends).to.have.all.keys("s3://states");
      expect(existsSync(stateDir())).to.equal(false);
    });

    it("rejects creating a stack in a second backend", async () => {
      await operation.run("up --local-state");
      operation.pulumi.login = "https://cloud";
      const { log: output } = await operation.run("up");
      expect(output).to.contain(`The state of stack "dev" is in ${stateDir()}`);
      operation.pulumi.backends["https://cloud"] = { dev: {} };
      expect((await operation.run("up")).code).to.equal(0);
    });
  });
});
