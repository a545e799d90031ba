import { createHash } from "node:crypto";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import sshpk from "sshpk";
import { packageName } from "../../../components/util";
import { findStackFile, readRawStackConfig } from "../../lib/evaluate/stackConfig";
import { listInputs } from "../../lib/frontend/inputUses";
import type { Backend } from "../../lib/pulumi/state/backend";
import { UsageError } from "../../lib/util/errors";
import { getObject, isObject, type Json, type JsonObject, mapObject } from "../../lib/util/json";
import { toYaml } from "../../lib/yaml/jsYaml";
import { type Project, readProject } from "../../lib/yaml/project";
import type { CarriedFile } from "./configuration";
import type { Plan } from "./plan";
import type { MigrationRecord } from "./record";

/** The configuration key that has all inputs, for a project with its own program. */
export const ownProgramKey = "migratedFrontEnd";

/** The inputs that each inspection replaces. */
const plannedInputs = listInputs(({ migrate }) => migrate);
const keyPath = "restore.repository.sftp.privateKey";

/** The front-end's inputs in a stack's configuration file. */
export class StackInputs {
  private readonly project: Project;
  /** True if the project's program doesn't read one configuration key per input. */
  readonly isOwnProgram: boolean;

  constructor(private readonly backend: Backend) {
    this.project = readProject(backend.execOptions.cwd);
    this.isOwnProgram = this.project.name !== packageName;
  }

  /** Returns the inputs that the file sets. Secrets are encrypted. */
  read(): JsonObject {
    const entries = Object.entries(readRawStackConfig(this.project, this.backend.stack));
    const prefix = `${this.project.name}:`;
    const values = Object.fromEntries(
      entries.map(([key, value]) => [
        key.startsWith(prefix) ? key.slice(prefix.length) : key,
        value,
      ]),
    );
    return this.isOwnProgram ? getObject(values, ownProgramKey) : values;
  }

  listPlanned(): string[] {
    return plannedInputs.filter((input) => input in this.read());
  }

  /** Returns the SSH key of the staging pod, or undefined before the first inspection. */
  async readKey(): Promise<string | undefined> {
    const { code, stdout } = await this.backend.query([
      "config",
      "get",
      "--path",
      this.toPath(keyPath),
    ]);
    return code === 0 && stdout.trim() !== "" ? `${stdout.trim()}\n` : undefined;
  }

  async write(plan: Plan, record: MigrationRecord): Promise<void> {
    const key = (await this.readKey()) ?? sshpk.generatePrivateKey("ed25519").toString("openssh");
    const current = this.read();
    const defaults = Object.entries(plan.defaults).filter(([input]) => !(input in current));
    const inputs = {
      ...Object.fromEntries(defaults),
      ...plan.inputs,
      ...this.writeFiles(plan.files),
      restore: buildRestore(record, key),
    };
    const secrets = new Map<string, string>();
    await this.replace(getObject(extractSecrets(inputs, "", secrets)), current);
    for (const [path, value] of secrets) {
      // Pulumi removes one line break from the end of its input.
      await this.backend.queryOrThrow(
        ["config", "set", "--secret", "--path", this.toPath(path)],
        `${value}\n`,
      );
    }
  }

  private toPath(input: string): string {
    return this.isOwnProgram ? `${ownProgramKey}.${input}` : input;
  }

  // `pulumi config` takes values only as arguments, which can't hold a large cloud's hosts.
  private async replace(inputs: JsonObject, current: JsonObject): Promise<void> {
    const kept = Object.entries(current).filter(([input]) => !plannedInputs.includes(input));
    const values = this.isOwnProgram
      ? { [ownProgramKey]: { ...Object.fromEntries(kept), ...inputs } }
      : inputs;
    await this.backend.queryOrThrow([
      "config",
      "rm-all",
      ...(this.isOwnProgram ? [ownProgramKey] : plannedInputs),
    ]);
    const file = findStackFile(this.project, this.backend.stack) ?? "";
    const text = readFileSync(file, "utf8");
    const [heading, indentation = ""] =
      /^config: *\r?\n(?=(?: *(?:#.*)?\r?\n)*( +)\S)/m.exec(text) ?? [];
    if (heading === undefined) {
      throw new UsageError(
        "InvalidStackFile",
        `${file} has no \`config:\` block to add the inputs to. Use YAML's block style.`,
      );
    }
    const named = Object.entries(values).map(
      ([input, value]) => [`${this.project.name}:${input}`, value] as const,
    );
    const lines = toYaml(Object.fromEntries(named)).replaceAll(/^(?=.)/gm, indentation);
    writeFileSync(
      file,
      text.replace(/^config: *\r?\n/m, () => heading + lines),
    );
  }

  /** Writes the files that aren't secret beside the program, and returns the entries for all files. */
  private writeFiles(files: readonly CarriedFile[]): JsonObject {
    const root = `migrated/${this.backend.stack.split("/").at(-1) ?? ""}`;
    const { cwd } = this.backend.execOptions;
    rmSync(join(cwd, root), { recursive: true, force: true });
    const entries = {
      remotes: new Map<string, JsonObject>(),
      configFiles: new Map<string, JsonObject>(),
    };
    for (const { input, path, bytes, executable, secret } of files) {
      if (secret) {
        entries[input].set(path, {
          path,
          content: bytes.toString(),
          secret,
          ...(executable && { executable }),
        });
        continue;
      }
      const [top = ""] = path.split("/");
      entries[input].set(top, { path: top, directory: `${root}/${input}/${top}` });
      const target = join(cwd, root, input, path);
      mkdirSync(dirname(target), { recursive: true });
      writeFileSync(target, bytes, { mode: executable ? 0o755 : 0o644 });
    }
    return {
      remotes: [...entries.remotes.values()],
      configFiles: [...entries.configFiles.values()],
    };
  }
}

/** Returns the inputs without their secret strings, and adds those to `secrets` by their property path. */
function extractSecrets(value: Json, path: string, secrets: Map<string, string>): Json {
  if (Array.isArray(value)) {
    return value.map((item, index) => extractSecrets(item, `${path}[${index}]`, secrets));
  }
  if (!isObject(value)) return value;
  const secretKeys = value["secret"] === true ? ["value", "content"] : ["password", "privateKey"];
  return mapObject(value, (item, key) => {
    const property = path === "" ? key : `${path}.${key}`;
    if (!secretKeys.includes(key) || typeof item !== "string") {
      return extractSecrets(item, property, secrets);
    }
    if (item !== "") secrets.set(property, item);
    return "";
  });
}

/** Returns the password of the staging pod's repository. */
export function derivePassword(key: string): string {
  return createHash("sha256").update(key.trim()).digest("hex");
}

function buildRestore({ id, staging }: MigrationRecord, privateKey: string): JsonObject {
  const hostKey = sshpk
    .parsePrivateKey(privateKey, "auto")
    .toPublic()
    .toString("ssh")
    .split(" ")
    .slice(0, 2)
    .join(" ");
  const sftp = {
    host: `staging.${staging}.svc`,
    port: 2222,
    user: "oneadmin",
    path: "/staging/repository",
    hostKey,
    privateKey,
  };
  return { host: id, password: derivePassword(privateKey), repository: { sftp } };
}
