import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { load } from "js-yaml";
import { resolveSettings } from "../../../components/resolve";
import { packageRoot } from "../../../components/util";
import { getArgsSpec } from "../../../components/validation";
import { readSchema } from "../../../scripts/docs/schema";
import { keysEnabledWhenEmpty, readComponentConfig } from "../../../stack/config";
import { getOnlyResource, runWithMocks, type Deployment } from "../../support/mocks";
import { resolveOutput } from "../../support/pulumi/sdkInternals";
import { getAt } from "../../support/util/jsonPath";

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

/** Sets the configuration as the engine does: strings verbatim, and all other values as JSON. */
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

async function stackConfig(config: Config): Promise<ReturnType<typeof readComponentConfig>> {
  const { result } = await runWithMocks(() => {
    configure({ ...defaults, image, ...config });
    return readComponentConfig();
  });
  return result;
}

/** Resolves the component's settings for these arguments. */
function resolveArgs(args: object): Promise<unknown> {
  const settings = new Promise((resolve) => {
    resolve(resolveSettings("one", { version: "7.4.0", image, ...args }));
  });
  return settings.then((resolved) => resolveOutput(pulumi.output(resolved)));
}

function getFailure(config: Config): Promise<string> {
  return stackConfig(config).then(() => "", String);
}

/** Runs a fresh copy of the program that `pulumi up` runs. */
function deployStack(config: Config): Promise<Deployment<Outputs>> {
  const require = createRequire(__filename);
  return runWithMocks(() => {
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

describe("the built-in stack's configuration", () => {
  it("has the same defaults as the component", async () => {
    const { name, args } = await stackConfig({});
    expect(name).to.equal("opennebula");
    expect(await resolveOutput(pulumi.output(resolveSettings("one", args)))).to.deep.equal(
      await resolveOutput(pulumi.output(resolveSettings("one", { version: "7.4.0", image }))),
    );
  });

  it("has a key for every argument, plus only `name` and `protect`", () => {
    const { properties = {} } = getArgsSpec();
    // These have no value that means "unset": see scripts/docs/projectFile.ts.
    const undeclared = [
      "hypervisors",
      "startTimeoutSeconds",
      "terminatedVmRetentionDays",
      ...keysEnabledWhenEmpty,
    ];
    expect([...Object.keys(declared), ...undeclared]).to.have.members([
      ...Object.keys(properties),
      "name",
      "protect",
    ]);
  });

  it("passes strings, numbers, booleans, objects and lists to the component", async () => {
    const given = {
      version: "7.2",
      replicas: 3,
      createNamespace: false,
      storage: { size: "5Gi" },
      hypervisors: [{ name: "kvm1" }],
    };
    expect((await stackConfig(given)).args).to.deep.include({ ...given, image });
  });

  it("distinguishes an empty `hypervisors` list from an unset one", async () => {
    expect((await stackConfig({ hypervisors: [] })).args.hypervisors).to.deep.equal([]);
    expect((await stackConfig({})).args.hypervisors).to.equal(undefined);
  });

  it("treats an empty object as the component does", async () => {
    const { properties = {} } = getArgsSpec();
    const none = await resolveArgs({});
    for (const [key, { type = "object" }] of Object.entries(properties)) {
      // A stack file restores nothing unless it says what.
      if (type !== "object" || ["image", "login", "restore"].includes(key)) continue;
      const inProgram = await resolveArgs({ [key]: {} }).catch(() => undefined);
      const { args } = await stackConfig({ [key]: {} });
      // An empty object that the component rejects may be dropped here.
      if (inProgram !== undefined && !isDeepStrictEqual(inProgram, none)) {
        expect(args, key).to.have.property(key).that.deep.equals({});
      }
    }
    const { args } = await stackConfig({});
    expect(args).not.to.include.any.keys(...keysEnabledWhenEmpty);
  });

  // A key with only a comment below it has no value. Accepting it would silently disable a feature such as backups.
  for (const [config, hint] of [
    [{ vmBackup: "" }, "vmBackup: has nothing below it. Write its content or `{}` for"],
    [{ hypervisors: "null" }, "hypervisors: has nothing below it. Write its content, or remove"],
    [{ restore: "" }, "restore: has nothing below it"],
    [{ backup: { repository: null } }, "backup.repository: has nothing below it"],
    [{ hypervisors: [{ name: "a", powerControl: null }] }, "hypervisors[0].powerControl: has noth"],
    [{ project: { version: "7.4.0" } }, "such as `project:version`"],
  ] as const) {
    it(`rejects ${JSON.stringify(config)} with a hint`, async () => {
      expect(await getFailure(config)).to.contain(hint);
    });
  }

  it("sets no resource option unless `protect` is true", async () => {
    for (const protect of [undefined, false]) {
      expect((await stackConfig({ protect })).options).to.deep.equal({});
    }
  });

  it("rejects a `protect` that isn't a boolean", async () => {
    for (const protect of ["yes", "", 1, { enabled: true }]) {
      expect(await getFailure({ protect })).to.contain("project:protect: must be true or false");
    }
  });

  it("requires a version and a name", async () => {
    for (const key of ["version", "name"]) {
      expect(await getFailure({ [key]: undefined })).to.match(new RegExp(`Missing.*${key}`));
    }
  });
});

describe("the built-in stack's program", () => {
  it("deploys one front-end under the configured name", async () => {
    const deployment = await deployStack({ name: "cloud" });
    expect(deployment.errors).to.deep.equal([]);
    const { inputs } = getOnlyResource(deployment, "kubernetes:apps/v1:StatefulSet", "cloud");
    expect(getAt(inputs, "metadata.namespace")).to.equal("cloud");
  });

  it("exports all component outputs, and marks passwords and long values as secret", async () => {
    const { result } = await deployStack({});
    expect(result).to.have.all.keys(Object.keys(readSchema().outputs));
    for (const [name, output] of Object.entries(result)) {
      const hidden = [
        "oneadminPassword",
        "backupPassword",
        "providerConfig",
        "prepareCommand",
        "hostScript",
      ];
      const isSecret = hidden.includes(name);
      expect(await pulumi.isSecret(output), name).to.equal(isSecret);
    }
  });

  it("lists the valid properties for a string in place of an object, without showing the value", async () => {
    const failure = await deployStack({ credentials: "canary" }).catch(String);
    expect(failure).to.match(/credentials: .*oneadminPassword/);
    expect(failure).not.to.contain("canary");
  });

  it("warns about plaintext passwords in the stack configuration file", async () => {
    const backup = { password: "the-password-of-backups" };
    const { warnings } = await deployStack({ backup });
    expect(warnings.join("\n")).to.match(
      /contains backup\.password in plaintext.* --secret --path backup\.password/,
    );
    expect(warnings.join("\n")).not.to.contain(backup.password);
    expect((await deployStack({ backup: {} })).warnings.join("\n")).not.to.contain("plaintext");
  });

  it("lists every validation problem, including unknown keys", async () => {
    const sizes = await deployStack({ storage: { sizes: "1Gi" } }).catch(String);
    expect(sizes).to.match(/storage\.sizes: .*`size`/);
    expect(await deployStack({ replcias: 3, hypervisor: [] }).catch(String)).to.match(
      /replcias: .*`replicas`[^]*hypervisor: .*`hypervisors`/,
    );
    const second = await deployStack({ monitorPort: 0, hostname: "a b" }).catch(String);
    expect(second).to.match(/2 invalid inputs[^]*hostname: "a b"[^]*monitorPort: 0/);
  });
});
