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
import { tryOrUndefined } from "../../lib/util/errors";
import {
  asObject,
  formatJson,
  getObject,
  getStrings,
  type JsonObject,
  tryParseJson,
} from "../../lib/util/json";
import type { CarriedFile } from "./configuration";

const inputs = ["remotes", "configFiles"] as const;

/** `migrated/STACK`: the source's files that aren't secret, and a record of what the last inspection has derived. */
export class MigratedDirectory {
  /** The paths of the files that the user has added or edited. */
  readonly kept: string[] = [];
  private readonly root: string;
  private record: JsonObject;

  constructor(
    private readonly cwd: string,
    stack: string,
  ) {
    this.root = `migrated/${stack.split("/").at(-1) ?? ""}`;
    const text = tryOrUndefined(() => readFileSync(this.resolve("inspection.json"), "utf8"));
    this.record = asObject(tryParseJson(text ?? ""));
  }

  /** Returns the inputs that this inspection has derived, or undefined if the record is missing or of another one. */
  readInputs(id: string | undefined): JsonObject | undefined {
    return id !== undefined && this.record["id"] === id
      ? getObject(this.record, "inputs")
      : undefined;
  }

  recordInputs(id: string, values: JsonObject): void {
    this.updateRecord({ id, inputs: values });
  }

  /** Replaces the source's files except those that the user has edited, and returns the inputs `remotes` and `configFiles`. */
  writeFiles(files: readonly CarriedFile[]): JsonObject {
    const planned = new Map(files.map((file) => [`${file.input}/${file.path}`, file]));
    const plain = [...planned].filter(([, { secret }]) => !secret);
    const checksums = plain.map(([name, { bytes }]) => formatChecksum(name, bytes));
    const known = new Set([...getStrings(this.record, "files"), ...checksums]);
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
    return Object.fromEntries(inputs.map((input) => [input, this.buildEntries(input, secrets)]));
  }

  private buildEntries(input: CarriedFile["input"], secrets: readonly CarriedFile[]): JsonObject[] {
    const directories = this.listFiles().flatMap((name) => {
      const [top, path = "", child] = name.split("/");
      return top === input && child !== undefined ? [path] : [];
    });
    return [
      ...[...new Set(directories)].map((path) => ({
        path,
        directory: `${this.root}/${input}/${path}`,
      })),
      ...secrets
        .filter((file) => file.input === input)
        .map(({ path, bytes, executable }) => ({
          path,
          content: bytes.toString(),
          secret: true,
          ...(executable && { executable }),
        })),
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

  private updateRecord(fields: JsonObject): void {
    this.record = { ...this.record, ...fields };
    mkdirSync(this.resolve(""), { recursive: true });
    writeFileSync(this.resolve("inspection.json"), formatJson(this.record));
  }

  private resolve(name: string): string {
    return join(this.cwd, this.root, name);
  }
}

function formatChecksum(name: string, bytes: Buffer): string {
  return `${createHash("sha256").update(bytes).digest("hex")} ${name}`;
}
