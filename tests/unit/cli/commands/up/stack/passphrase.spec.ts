import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import type { UpOptions } from "../../../../../../cli/commands/up/options";
import {
  listEncryptedPaths,
  resetPassphrase,
} from "../../../../../../cli/commands/up/stack/passphrase";
import type { ExecOptions } from "../../../../../../cli/lib/pulumi/cli/runner";
import { getArchiveName, isArchiveOf } from "../../../../../../cli/lib/pulumi/state/state";
import { CliHarness } from "../../../../../support/cli/cliHarness";
import { expectRejection } from "../../../../../support/mocha/errors";

const settings = `config:
  sample:backup:
    repository: { s3: { bucket: b, secretAccessKey: { secure: v1:a } } }
  sample:hosts: # a comment that stays
    - { name: kvm1, "a.b": { secure: v1:b } }
  sample:token:
    secure: v1:c
`;
const encrypted = [
  "sample:backup.repository.s3.secretAccessKey",
  'sample:hosts[0]["a.b"]',
  "sample:token",
];

const values = ["key", "b", "token"];

const getRejection = (rejection: Promise<unknown>): Promise<string> =>
  rejection.then(() => "", String);

it("getArchiveName distinguishes two archives that are created in the same minute", () => {
  const [first, second] = [10, 11].map((seconds) =>
    getArchiveName("dev", new Date(seconds * 1000)),
  );
  expect(first).not.to.equal(second);
  for (const name of [first ?? "", "org/project/dev-before-202612241309"]) {
    expect(isArchiveOf(name, "dev"), name).to.equal(true);
  }
});

describe("up --new-passphrase", () => {
  let operation: CliHarness;
  const output: string[] = [];
  const passphrase = (): string => join(operation.home, ".config/opennebula-kubernetes/passphrase");
  const file = (): string => readFileSync(join(operation.directory, "Pulumi.dev.yaml"), "utf8");
  const stacks = (): string[] => Object.keys(operation.pulumi.backends["https://cloud"] ?? {});

  /** Resets the passphrase of the stack "dev". */
  function reset(
    env: NodeJS.ProcessEnv = {},
    overrides: Partial<UpOptions> = {},
    prompt = () => Promise.resolve(values),
  ): Promise<ExecOptions> {
    const base = { cwd: operation.directory, env: { ...operation.env, ...env } };
    const upOptions = { isApproved: true, localState: false, ...overrides };
    const { pulumi } = operation;
    const evaluate = (): Promise<never> => Promise.reject(new Error("unexpected evaluation"));
    const log = (text: string): void => void output.push(text);
    return resetPassphrase(
      { stack: "dev", base, upOptions },
      { pulumi, execOptions: base, evaluate, log },
      prompt,
    );
  }

  beforeEach(() => {
    output.length = 0;
    operation = new CliHarness();
    operation.writeKubeconfig("https://one.example.net:6443");
    operation.write("Pulumi.dev.yaml", `${settings}encryptionsalt: v1:lost\n`);
    operation.pulumi.backends["https://cloud"] = { dev: { isSealed: true } };
  });

  function expectSettings(): void {
    const { configValuesSet } = operation.pulumi;
    expect(Object.keys(configValuesSet)).to.deep.equal(encrypted);
    expect(Object.values(configValuesSet)).to.deep.equal(values);
    expect(file()).to.equal(settings);
  }

  it("recreates the state in the local backend, and encrypts the configuration secrets again", async () => {
    operation.pulumi.login = undefined;
    mkdirSync(join(operation.directory, ".pulumi"));
    operation.pulumi.backends[`file://${operation.directory}`] = { dev: { isSealed: true } };
    await reset();
    expectSettings();
    expect(output[0]).to.contain(
      '["a.b"] and sample:token were encrypted with the lost passphrase.',
    );
    expect(operation.pulumi.env["PULUMI_CONFIG_PASSPHRASE_FILE"]).to.equal(passphrase());
  });

  it("uses the user's passphrase in another backend, and archives the old state", async () => {
    await reset({ PULUMI_CONFIG_PASSPHRASE: "x" });
    expectSettings();
    expect(existsSync(passphrase())).to.equal(false);
    const [archive = "", ...others] = stacks();
    expect([archive, others]).to.satisfy(
      () => isArchiveOf(archive, "dev") && others.join() === "dev",
    );
    expect(output.join("\n")).to.contain(
      `npx opennebula-kubernetes pulumi stack select ${archive}`,
    );
  });

  it("encrypts the secrets again if only the stack configuration file exists", async () => {
    operation.pulumi.backends["https://cloud"] = {};
    await reset();
    expectSettings();
  });

  it("changes nothing until the user has confirmed and entered every secret", async () => {
    const cancelPrompt = (): Promise<string[]> => Promise.reject(new Error("nothing was typed"));
    const error = await expectRejection(reset({}, { isApproved: false }), "ConfirmationRequired");
    expect(error.message).to.contain("add --yes");
    expect(await getRejection(reset({}, {}, cancelPrompt))).to.contain("nothing was typed");
    expect(stacks()).to.deep.equal(["dev"]);
    expect(file()).to.contain("encryptionsalt: v1:lost");
    expect(operation.pulumi.commands).to.deep.equal([]);
  });

  it("restores the old state if the new stack can't be created", async () => {
    operation.pulumi.exitCodes["stack"] = 255;
    await expectRejection(reset(), "StackResetFailed");
    expect(stacks()).to.include("dev").and.have.length(1);
    expect(file()).to.contain("encryptionsalt: v1:lost");
  });

  it("rejects a state that can be decrypted", async () => {
    operation.pulumi.backends["https://cloud"] = { dev: {} };
    const rejection = reset({ PULUMI_CONFIG_PASSPHRASE: "right" });
    await expectRejection(rejection, "PassphraseNotLost");
    expect(stacks()).to.deep.equal(["dev"]);
  });

  it("rejects a state whose generated passphrase is only overridden by a wrong variable", async () => {
    const kept = operation.write("../.config/opennebula-kubernetes/passphrase", "right");
    operation.pulumi.backends["https://cloud"] = { dev: { isSealed: { file: kept } } };
    const rejection = reset({ PULUMI_CONFIG_PASSPHRASE: "wrong" });
    expect((await expectRejection(rejection, "PassphraseNotLost")).message).to.contain(kept);
    expect(stacks()).to.deep.equal(["dev"]);
  });

  it("rejects a state that is unreadable for another reason", async () => {
    const fault = "invalid YAML file: yaml: line 2: did not find expected key";
    operation.pulumi.backends["https://cloud"] = { dev: { fault } };
    const rejection = reset({ PULUMI_CONFIG_PASSPHRASE: "right" });
    expect(await getRejection(rejection)).to.contain(fault);
    expect(stacks()).to.deep.equal(["dev"]);
  });

  it("is rejected by commands other than up", async () => {
    const { log: output } = await operation.run("preview --new-passphrase");
    expect(output).to.contain("npx opennebula-kubernetes up --new-passphrase");
  });
});

it("listEncryptedPaths returns nothing for a configuration without secrets", () => {
  expect(listEncryptedPaths({ "sample:a": { secure: "v1:a", other: 1 }, "sample:b": [1] })).to.be
    .empty;
});

it("listEncryptedPaths quotes a key that looks like a path", () => {
  const secret = { secure: "v1:a" };
  const config = { "my.cloud:a": { b: secret }, "my.cloud:a.b": secret, "c[0]": { d: secret } };
  expect(listEncryptedPaths(config)).to.deep.equal([
    "my.cloud:a.b",
    'my.cloud:["a.b"]',
    '["c[0]"].d',
  ]);
});
