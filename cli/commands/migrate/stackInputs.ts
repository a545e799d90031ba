import { createHash } from "node:crypto";
import { readFileSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import sshpk from "sshpk";
import type { Restore } from "../../../components/backup";
import { packageName } from "../../../components/util";
import { findStackFile, readRawStackConfig } from "../../lib/evaluate/stackConfig";
import { listInputs } from "../../lib/frontend/inputUses";
import {
  getRecordedInputs,
  type InputName,
  type InputPath,
} from "../../lib/pulumi/componentValues";
import type { Backend } from "../../lib/pulumi/state/backend";
import { UsageError } from "../../lib/util/errors";
import { asObject, type JsonObject } from "../../lib/util/json";
import { getPlainString, type SerializedFields } from "../../lib/util/serialized";
import { toYaml } from "../../lib/yaml/jsYaml";
import { type Project, readProject } from "../../lib/yaml/project";
import { InputMerge } from "./inputMerge";
import { MigratedDirectory } from "./migratedDirectory";
import type { Plan } from "./plan";
import type { MigrationRecord } from "./record";
import { SecretValues } from "./secretValues";

/** The configuration key that has all inputs, for a project with its own program. */
export const ownProgramKey = "migratedFrontEnd";

/** The inputs that each inspection derives from the source. */
const plannedInputs = listInputs(({ migrate }) => migrate);
const restoreInput: InputName = "restore";
const keyPath: InputPath = "restore.repository.sftp.privateKey";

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
    return this.isOwnProgram ? asObject(values[ownProgramKey]) : values;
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

  /** Writes a plan's inputs. Returns the paths of the user's own entries and changes, which are kept. */
  async write(plan: Plan, record: MigrationRecord): Promise<string[]> {
    const key = (await this.readKey()) ?? sshpk.generatePrivateKey("ed25519").toString("openssh");
    const [current, secrets] = [this.read(), new SecretValues()];
    const directory = new MigratedDirectory(this.backend.execOptions.cwd, this.backend.stack);
    const { restore } = getRecordedInputs({ inputs: current });
    const base = directory.readInputs(getPlainString(restore?.host));
    const planned = secrets.hidePlain({ ...plan.inputs, ...directory.writeFiles(plan.files) });
    const merge = new InputMerge(base !== undefined);
    const inputs: JsonObject = Object.fromEntries(
      Object.entries(plan.defaults).filter(([input]) => !(input in current)),
    );
    const own = secrets.hideEncrypted(current);
    for (const input of plannedInputs.filter((each) => each !== restoreInput)) {
      const versions = { base: base?.[input], current: own[input], planned: planned[input] };
      const value = input in own ? merge.merge(input, versions) : planned[input];
      if (value !== undefined) inputs[input] = value;
    }
    inputs[restoreInput] = secrets.hidePlain(buildRestore(record, key));
    await this.replace(secrets.reveal(inputs), current, secrets.listPlain(inputs));
    directory.recordInputs(record.id, secrets.describeStored(planned, inputs, this.read()));
    return [...merge.kept, ...directory.kept];
  }

  private toPath(input: string): string {
    return this.isOwnProgram ? `${ownProgramKey}.${input}` : input;
  }

  // `pulumi config` takes values only as arguments, which can't hold a large cloud's hosts.
  private async replace(
    inputs: JsonObject,
    current: JsonObject,
    secrets: ReadonlyMap<string, string>,
  ): Promise<void> {
    const kept = Object.entries(current).filter(([input]) => !plannedInputs.includes(input));
    const values = this.isOwnProgram
      ? { [ownProgramKey]: { ...Object.fromEntries(kept), ...inputs } }
      : inputs;
    const file = realpathSync(findStackFile(this.project, this.backend.stack) ?? "");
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
    const keys = (this.isOwnProgram ? [ownProgramKey] : plannedInputs).flatMap((input) => [
      input,
      `${this.project.name}:${input}`,
    ]);
    // An interruption must not leave the stack without the user's entries, or with empty secrets.
    const draft = join(dirname(file), `.draft.${basename(file)}`);
    try {
      const others = removeKeys(text, indentation, keys);
      writeFileSync(
        draft,
        others.replace(/^config: *\r?\n/m, () => heading + lines),
        { mode: statSync(file).mode },
      );
      for (const [path, value] of secrets) {
        const args = [
          "config",
          "set",
          "--config-file",
          draft,
          "--secret",
          "--path",
          this.toPath(path),
        ];
        // Pulumi removes one line break from the end of its input.
        await this.backend.queryOrThrow(args, `${value}\n`);
      }
      renameSync(draft, file);
    } finally {
      rmSync(draft, { force: true });
    }
  }
}

/** Removes keys from the `config:` block of a stack's file, and keeps the other lines as they are. */
function removeKeys(text: string, indentation: string, keys: readonly string[]): string {
  const keyLine = new RegExp(`^(${indentation})?["']?(\\w[^\\s"']*)["']?:\\s`);
  let [isConfig, isRemoved] = [false, false];
  const lines = text.split(/(?<=\n)/).filter((line) => {
    const [, indented, key] = keyLine.exec(line) ?? [];
    if (key !== undefined && indented === undefined) isConfig = key === "config";
    if (key !== undefined) isRemoved = isConfig && keys.includes(key);
    return !isRemoved || line.startsWith("#") || line.startsWith(`${indentation}#`);
  });
  return lines.join("");
}

/** Returns the password of the staging pod's repository. */
export function derivePassword(key: string): string {
  return createHash("sha256").update(key.trim()).digest("hex");
}

function buildRestore(
  { id, staging }: MigrationRecord,
  privateKey: string,
): SerializedFields<Restore> {
  const hostKey = sshpk
    .parsePrivateKey(privateKey, "auto")
    .toPublic()
    .toString("ssh")
    .split(" ")
    .slice(0, 2)
    .join(" ");
  return {
    host: id,
    password: derivePassword(privateKey),
    repository: {
      sftp: {
        host: `staging.${staging}.svc`,
        port: 2222,
        user: "oneadmin",
        path: "/staging/repository",
        hostKey,
        privateKey,
      },
    },
  };
}
