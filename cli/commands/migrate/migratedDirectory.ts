import { createHash } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { dirname, join, sep } from "node:path";
import * as v from "valibot";
import type { RemotesFile } from "../../../components/remotes";
import type { FrontEndInputs } from "../../lib/pulumi/componentValues";
import type { Draft } from "../../lib/pulumi/inputDraft";
import { tryOrUndefined } from "../../lib/util/errors";
import { formatJson, type JsonObject, tryParseJson } from "../../lib/util/json";
import { anyObject, matchShape } from "../../lib/util/shape";
import type { CarriedFile } from "./configuration";

const inputs = ["remotes", "configFiles"] as const;

/** inspection.json. The next inspection replaces a damaged field. */
const recordShape = v.looseObject({
  /** The checksum and name of each file that the inspection has written. */
  files: v.optional(v.fallback(v.array(v.string()), [])),
  id: v.optional(v.fallback(v.string(), "")),
  inputs: v.optional(v.fallback(anyObject, {})),
});
type InspectionRecord = v.InferOutput<typeof recordShape>;

/** `migrated/STACK`: the source's files that aren't secret, and a record of what the last inspection has derived. */
export class MigratedDirectory {
  /** The paths of the files that the user has added or edited. */
  readonly kept: string[] = [];
  private readonly root: string;
  private record: InspectionRecord;

  constructor(
    private readonly cwd: string,
    stack: string,
  ) {
    this.root = `migrated/${stack.split("/").at(-1) ?? ""}`;
    const text = tryOrUndefined(() => readFileSync(this.resolve("inspection.json"), "utf8"));
    this.record = matchShape(recordShape, tryParseJson(text ?? "")) ?? {};
  }

  /** Returns the inputs that this inspection has derived, or undefined if the record is missing or of another one. */
  readInputs(id: string | undefined): JsonObject | undefined {
    return id !== undefined && this.record.id === id ? (this.record.inputs ?? {}) : undefined;
  }

  recordInputs(id: string, values: JsonObject): void {
    this.updateRecord({ id, inputs: values });
  }

  /** Replaces the source's files except those that the user has edited, and returns the inputs `remotes` and `configFiles`. */
  writeFiles(files: readonly CarriedFile[]): FrontEndInputs {
    const edited = this.findEditedFiles(files);
    for (const name of this.listFiles()) {
      if (!edited.has(name)) rmSync(this.resolve(name));
    }
    const unedited = files.filter((file) => !edited.has(getFileName(file)));
    for (const file of unedited) {
      if (!file.secret) this.writeFile(file);
    }
    this.updateRecord({ files: listChecksums(files) });
    this.kept.push(...[...edited].map((name) => `${this.root}/${name}`));
    const secrets = unedited.filter(({ secret }) => secret);
    return {
      remotes: this.buildEntries("remotes", secrets),
      configFiles: this.buildEntries("configFiles", secrets),
    };
  }

  /** Returns the names of the files that the user has added or edited, which must not be deleted or overwritten. */
  private findEditedFiles(planned: readonly CarriedFile[]): Set<string> {
    const recorded = this.record.files;
    const sourceChecksums = new Set([...(recorded ?? []), ...listChecksums(planned)]);
    const plannedNames = new Set(planned.map(getFileName));
    const isEdited = (name: string): boolean => {
      const checksum = formatChecksum(name, readFileSync(this.resolve(name)));
      if (sourceChecksums.has(checksum)) return false;
      // Without a record, the user's edits can't be told from the source's, so only added files are kept.
      if (recorded === undefined) return !plannedNames.has(name);
      return true;
    };
    return new Set(this.listFiles().filter(isEdited));
  }

  private writeFile(file: CarriedFile): void {
    const path = this.resolve(getFileName(file));
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, file.bytes, { mode: file.executable ? 0o755 : 0o644 });
  }

  private buildEntries(
    input: CarriedFile["input"],
    secrets: readonly CarriedFile[],
  ): Draft<RemotesFile>[] {
    const directories = this.listFiles().flatMap((name) => {
      const [top, path = "", child] = name.split("/");
      return top === input && child !== undefined ? [path] : [];
    });
    return [
      ...[...new Set(directories)].map((path): Draft<RemotesFile> => ({
        path,
        directory: `${this.root}/${input}/${path}`,
      })),
      ...secrets.filter((file) => file.input === input).map(buildSecretEntry),
    ];
  }

  private listFiles(): string[] {
    return inputs
      .filter((input) => existsSync(this.resolve(input)))
      .flatMap((input) =>
        readdirSync(this.resolve(input), { recursive: true, encoding: "utf8" }).map(
          (name) => `${input}/${name.replaceAll(sep, "/")}`,
        ),
      )
      .filter((name) => !name.includes("/.") && statSync(this.resolve(name)).isFile())
      .sort();
  }

  private updateRecord(fields: InspectionRecord): void {
    this.record = { ...this.record, ...fields };
    mkdirSync(this.resolve(""), { recursive: true });
    writeFileSync(this.resolve("inspection.json"), formatJson(this.record));
  }

  private resolve(name: string): string {
    return join(this.cwd, this.root, name);
  }
}

function buildSecretEntry({ path, bytes, executable }: CarriedFile): Draft<RemotesFile> {
  const entry: Draft<RemotesFile> = { path, content: bytes.toString(), secret: true };
  if (executable) entry.executable = true;
  return entry;
}

function getFileName({ input, path }: CarriedFile): string {
  return `${input}/${path}`;
}

/** Lists the checksums of the files that the directory stores. Secret files go into the stack configuration. */
function listChecksums(files: readonly CarriedFile[]): string[] {
  return files
    .filter(({ secret }) => !secret)
    .map((file) => formatChecksum(getFileName(file), file.bytes));
}

function formatChecksum(name: string, bytes: Buffer): string {
  return `${createHash("sha256").update(bytes).digest("hex")} ${name}`;
}
