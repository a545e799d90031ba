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
    const planned = new Map(files.map((file) => [`${file.input}/${file.path}`, file]));
    const plain = [...planned].filter(([, { secret }]) => !secret);
    const checksums = plain.map(([name, { bytes }]) => formatChecksum(name, bytes));
    const known = new Set([...(this.record.files ?? []), ...checksums]);
    const edited = new Set<string>();
    for (const name of this.listFiles()) {
      const isDerived = known.has(formatChecksum(name, readFileSync(this.resolve(name))));
      if (isDerived || (!("files" in this.record) && planned.has(name))) rmSync(this.resolve(name));
      else edited.add(name);
    }
    for (const [name, { bytes, executable }] of plain.filter(([each]) => !edited.has(each))) {
      mkdirSync(dirname(this.resolve(name)), { recursive: true });
      writeFileSync(this.resolve(name), bytes, { mode: executable ? 0o755 : 0o644 });
    }
    this.updateRecord({ files: checksums });
    this.kept.push(...[...edited].map((name) => `${this.root}/${name}`));
    const secrets = files.filter(
      ({ input, path, secret }) => secret && !edited.has(`${input}/${path}`),
    );
    return {
      remotes: this.buildEntries("remotes", secrets),
      configFiles: this.buildEntries("configFiles", secrets),
    };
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

function formatChecksum(name: string, bytes: Buffer): string {
  return `${createHash("sha256").update(bytes).digest("hex")} ${name}`;
}
