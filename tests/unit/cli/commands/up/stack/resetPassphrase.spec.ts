import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import type { Request } from "../../../../../../cli/commands/up/options";
import {
  encryptedPaths,
  renewPassphrase,
} from "../../../../../../cli/commands/up/stack/resetPassphrase";
import type { Place } from "../../../../../../cli/lib/pulumi/cli/runner";
import { formerName, isFormer } from "../../../../../../cli/lib/pulumi/state/archivedStack";
import { Operation } from "../../../../../support/operation";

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

const reasonOf = (refused: Promise<unknown>): Promise<string> => refused.then(() => "", String);

it("keeps a second state of the same minute apart from the first", () => {
  const [first, second] = [10, 11].map((at) => formerName("dev", new Date(at * 1000)));
  expect(first).not.to.equal(second);
  for (const name of [first ?? "", "org/project/dev-before-202612241309"]) {
    expect(isFormer(name, "dev"), name).to.equal(true);
  }
});

describe("up --new-passphrase", () => {
  let operation: Operation;
  const said: string[] = [];
  const passphrase = (): string => join(operation.home, ".config/opennebula-kubernetes/passphrase");
  const file = (): string => readFileSync(join(operation.folder, "Pulumi.dev.yaml"), "utf8");
  const stacks = (): string[] => Object.keys(operation.pulumi.backends["https://cloud"] ?? {});

  /** Begins the state of the stack "dev" anew. */
  function renew(
    env: NodeJS.ProcessEnv = {},
    request: Partial<Request> = {},
    answers = () => Promise.resolve(values),
  ): Promise<Place> {
    const own = { folder: operation.folder, env: { ...operation.env, ...env } };
    const wishes = { isAgreed: true, localState: false, ...request };
    const { pulumi } = operation;
    const rehearse = (): Promise<never> => Promise.reject(new Error("this needs no rehearsal"));
    const say = (text: string): void => void said.push(text);
    return renewPassphrase(
      { stack: "dev", own, request: wishes },
      { pulumi, place: own, rehearse, say },
      answers,
    );
  }

  beforeEach(() => {
    said.length = 0;
    operation = new Operation();
    operation.writeKubeconfig("https://one.example.net:6443");
    operation.write("Pulumi.dev.yaml", `${settings}encryptionsalt: v1:lost\n`);
    operation.pulumi.backends["https://cloud"] = { dev: { isSealed: true } };
  });

  function expectSettings(): void {
    const { typed } = operation.pulumi;
    expect(Object.keys(typed)).to.deep.equal(encrypted);
    expect(Object.values(typed)).to.deep.equal(values);
    expect(file()).to.equal(settings);
  }

  it("begins the project's own state anew, with the secrets of the stack's file", async () => {
    operation.pulumi.login = undefined;
    mkdirSync(join(operation.folder, ".pulumi"));
    operation.pulumi.backends[`file://${operation.folder}`] = { dev: { isSealed: true } };
    await renew();
    expectSettings();
    expect(said[0]).to.contain('["a.b"] and sample:token were encrypted with the lost passphrase.');
    expect(operation.pulumi.env["PULUMI_CONFIG_PASSPHRASE_FILE"]).to.equal(passphrase());
  });

  it("does the same in another backend, with the user's passphrase, and keeps the old state", async () => {
    await renew({ PULUMI_CONFIG_PASSPHRASE: "x" });
    expectSettings();
    expect(existsSync(passphrase())).to.equal(false);
    const [former = "", ...others] = stacks();
    expect([former, others]).to.satisfy(() => isFormer(former, "dev") && others.join() === "dev");
    expect(said.join("\n")).to.contain(`npx opennebula-kubernetes pulumi stack select ${former}`);
  });

  it("does the same for the file of a stack that isn't there, as after the loss of a cluster", async () => {
    operation.pulumi.backends["https://cloud"] = {};
    await renew();
    expectSettings();
  });

  it("changes nothing before somebody has agreed, and typed each secret", async () => {
    const unanswered = (): Promise<string[]> => Promise.reject(new Error("nothing was typed"));
    for (const refused of [renew({}, { isAgreed: false }), renew({}, {}, unanswered)]) {
      expect(await reasonOf(refused)).to.match(/add --yes|nothing was typed/);
    }
    expect(stacks()).to.deep.equal(["dev"]);
    expect(file()).to.contain("encryptionsalt: v1:lost");
    expect(operation.pulumi.ran).to.deep.equal([]);
  });

  it("puts the old state back if no new one can be made", async () => {
    operation.pulumi.codes["stack"] = 255;
    expect(await reasonOf(renew())).to.contain("is as it was");
    expect(stacks()).to.include("dev").and.have.length(1);
    expect(file()).to.contain("encryptionsalt: v1:lost");
  });

  it("leaves a state alone that can be read", async () => {
    operation.pulumi.backends["https://cloud"] = { dev: {} };
    const refused = renew({ PULUMI_CONFIG_PASSPHRASE: "right" });
    expect(await reasonOf(refused)).to.contain("Pulumi still reads the secrets of this");
    expect(stacks()).to.deep.equal(["dev"]);
  });

  it("leaves a state alone whose passphrase is kept, while a variable has a wrong one", async () => {
    const kept = operation.write("../.config/opennebula-kubernetes/passphrase", "right");
    operation.pulumi.backends["https://cloud"] = { dev: { isSealed: { file: kept } } };
    const refused = renew({ PULUMI_CONFIG_PASSPHRASE: "wrong" });
    expect(await reasonOf(refused)).to.contain(`isn't lost: ${kept} has it`);
    expect(stacks()).to.deep.equal(["dev"]);
  });

  it("leaves a state alone that can't be read for another reason", async () => {
    const fault = "invalid YAML file: yaml: line 2: did not find expected key";
    operation.pulumi.backends["https://cloud"] = { dev: { fault } };
    const refused = renew({ PULUMI_CONFIG_PASSPHRASE: "right" });
    expect(await reasonOf(refused)).to.contain(fault);
    expect(stacks()).to.deep.equal(["dev"]);
  });

  it("is for no other command", async () => {
    const { said } = await operation.run("preview --new-passphrase");
    expect(said).to.contain("run npx opennebula-kubernetes up with it");
  });
});

it("a configuration without secrets has no encrypted paths", () => {
  expect(encryptedPaths({ "sample:a": { secure: "v1:a", other: 1 }, "sample:b": [1] })).to.be.empty;
});
