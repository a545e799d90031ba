import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { load } from "js-yaml";
import { resolveSettings } from "../../components/resolve";
import { packageRoot } from "../../components/util";
import { argsSpec } from "../../components/validation";
import { readSchema } from "../../scripts/docs/schema";
import { emptyCounts, readStackConfig } from "../../stack/config";
import { oneOf, run, type Deployment } from "../support/mocks";
import { valueOf } from "../support/settle";
import { at } from "../support/wire";

type Config = Readonly<Record<string, unknown>>;
type Outputs = Readonly<Record<string, pulumi.Output<unknown>>>;

interface Declaration {
  readonly default?: unknown;
}

const { config: declared, main } = load(
  readFileSync(join(packageRoot(), "Pulumi.yaml"), "utf8"),
) as {
  config: Readonly<Record<string, Declaration>>;
  main: string;
};

/** Sets the configuration as the engine does: texts as they are, everything else as JSON. */
function configure(config: Config): void {
  const values = Object.entries(config).map(([key, value]) => [
    `project:${key}`,
    typeof value === "string" ? value : JSON.stringify(value),
  ]);
  pulumi.runtime.setAllConfig(Object.fromEntries(values) as Record<string, string>, []);
}

const defaults: Config = Object.fromEntries(
  Object.entries(declared).map(([key, declaration]) => [key, declaration.default]),
);

const image = { reference: "registry.example.net/opennebula:7.4" };

async function stackConfig(config: Config): Promise<ReturnType<typeof readStackConfig>> {
  const { result } = await run(() => {
    configure({ ...defaults, image, ...config });
    return readStackConfig();
  });
  return result;
}

/** The settings of a program with these arguments. */
function resolved(args: object): Promise<unknown> {
  const settings = new Promise((resolve) => {
    resolve(resolveSettings("one", { version: "7.4.0", image, ...args }));
  });
  return settings.then((found) => valueOf(pulumi.output(found)));
}

function failureOf(config: Config): Promise<string> {
  return stackConfig(config).then(() => "", String);
}

/** Runs the program of `pulumi up`, as if for the first time. */
function deployStack(config: Config): Promise<Deployment<Outputs>> {
  const require = createRequire(__filename);
  return run(() => {
    configure({ ...defaults, image, ...config });
    for (const file of Object.keys(require.cache)) {
      if (/\/stack\/(start|index)\.[jt]s$/.test(file)) Reflect.deleteProperty(require.cache, file);
    }
    return require(join(packageRoot(), main)) as Outputs;
  });
}

after(() => {
  pulumi.runtime.setAllConfig({});
});

describe("configuration of the stack", () => {
  it("has the component's own defaults", async () => {
    const { name, args } = await stackConfig({});
    expect(name).to.equal("opennebula");
    expect(await valueOf(pulumi.output(resolveSettings("one", args)))).to.deep.equal(
      await valueOf(pulumi.output(resolveSettings("one", { version: "7.4.0", image }))),
    );
  });

  it("has a key for every argument, and none beside them but the name", () => {
    const { properties = {} } = argsSpec();
    // A declared key must have a value. No hypervisors are something else than none that are managed, the time that the
    // pods may take follows from their number, and an empty group of the others is something else than none.
    const undeclared = ["hypervisors", "startTimeoutSeconds", ...emptyCounts];
    expect([...Object.keys(declared), ...undeclared]).to.have.members([
      ...Object.keys(properties),
      "name",
    ]);
  });

  it("reaches the component, texts, numbers, switches, groups and lists alike", async () => {
    const given = {
      version: "7.2",
      replicas: 3,
      createNamespace: false,
      storage: { size: "5Gi" },
      hypervisors: [{ name: "kvm1" }],
    };
    expect((await stackConfig(given)).args).to.deep.include({ ...given, image });
  });

  it("has no hypervisors when the list is empty, and doesn't manage them without a list", async () => {
    expect((await stackConfig({ hypervisors: [] })).args.hypervisors).to.deep.equal([]);
    expect((await stackConfig({})).args.hypervisors).to.equal(undefined);
  });

  it("takes an empty group as a program does", async () => {
    const { properties = {} } = argsSpec();
    const none = await resolved({});
    for (const [key, { type = "object" }] of Object.entries(properties)) {
      if (type !== "object" || key === "image" || key === "login") continue;
      const inProgram = await resolved({ [key]: {} }).catch(() => undefined);
      const { args } = await stackConfig({ [key]: {} });
      // What a program refuses is as good as none here, but for those that say what is missing.
      if (inProgram !== undefined && !isDeepStrictEqual(inProgram, none)) {
        expect(args, key).to.have.property(key).that.deep.equals({});
      }
    }
    const { args } = await stackConfig({});
    expect(args).not.to.include.any.keys(...emptyCounts);
  });

  // A comment below a key isn't a value: somebody would go without the backups that he believes to have.
  for (const [config, advice] of [
    [{ vmBackup: "" }, "vmBackup: has nothing below it; write what belongs there or `{}` for"],
    [
      { hypervisors: "null" },
      "hypervisors: has nothing below it; write what belongs there, or take",
    ],
    [{ restore: "" }, "restore: has nothing below it"],
    [{ backup: { repository: null } }, "backup.repository: has nothing below it"],
    [{ hypervisors: [{ name: "a", powerControl: null }] }, "hypervisors[0].powerControl: has noth"],
    [{ project: { version: "7.4.0" } }, "such as `project:version`"],
  ] as const) {
    it(`is refused where ${JSON.stringify(config)} says nothing`, async () => {
      expect(await failureOf(config)).to.contain(advice);
    });
  }

  it("is refused without a version or a name", async () => {
    for (const key of ["version", "name"]) {
      expect(await failureOf({ [key]: undefined })).to.match(new RegExp(`Missing.*${key}`));
    }
  });
});

describe("program of the stack", () => {
  it("deploys one front-end under the configured name", async () => {
    const deployment = await deployStack({ name: "cloud" });
    expect(deployment.errors).to.deep.equal([]);
    const { inputs } = oneOf(deployment, "kubernetes:apps/v1:StatefulSet", "cloud");
    expect(at(inputs, "metadata.namespace")).to.equal("cloud");
  });

  it("tells all outputs of the component, and hides those with the password and long ones", async () => {
    const { result } = await deployStack({});
    expect(result).to.have.all.keys(Object.keys(readSchema().outputs));
    for (const [name, output] of Object.entries(result)) {
      const hidden = ["oneadminPassword", "providerConfig", "prepareCommand", "hostScript"];
      const isSecret = hidden.includes(name);
      expect(await pulumi.isSecret(output), name).to.equal(isSecret);
    }
  });

  it("says what to write for a group that isn't one, without showing a password", async () => {
    const failure = await deployStack({ credentials: "canary" }).catch(String);
    expect(failure).to.contain("write `credentials: { oneadminPassword: … }`.");
    expect(failure).not.to.contain("canary");
  });

  it("warns of passwords that are readable in the stack's file", async () => {
    const backup = { password: "the-password-of-backups" };
    const { warnings } = await deployStack({ backup });
    expect(warnings.join("\n")).to.match(
      /can read backup\.password; .* --secret --path backup\.password/,
    );
    expect(warnings.join("\n")).not.to.contain(backup.password);
    expect((await deployStack({ backup: {} })).warnings.join("\n")).not.to.contain("can read");
  });

  it("lists every problem of a bad configuration, those of types and unknown names as well", async () => {
    const sizes = await deployStack({ storage: { sizes: "1Gi" } }).catch(String);
    expect(sizes).to.contain('storage.sizes: isn\'t a property; did you mean "size"?');
    expect(await deployStack({ replcias: 3, hypervisor: [] }).catch(String)).to.match(
      /replcias: isn't a property; did you mean "replicas"[^]*hypervisor: .* "hypervisors"/,
    );
    const second = await deployStack({ monitorPort: 0, hostname: "a b" }).catch(String);
    expect(second).to.match(/2 problems[^]*hostname: "a b"[^]*monitorPort: 0/);
  });
});
