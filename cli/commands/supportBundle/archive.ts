import { accessSync, constants, existsSync, rmSync, writeFileSync, renameSync } from "node:fs";
import { dirname } from "node:path";
import { buffer } from "node:stream/consumers";
import { create, WriteEntry } from "tar";
import { escapeControlCharacters } from "../../lib/terminal/output";
import { getErrorMessage, UsageError } from "../../lib/util/errors";
import { formatMebibytes } from "../../lib/util/format";
import { toYaml } from "../../lib/yaml/jsYaml";
import type { Collector } from "./collector";
import type { Redactor } from "./redaction/redactor";

const maxFileBytes = 5 << 20;

/** Throws unless `file` can be created, so that a wrong path is reported before anything is collected. */
export function checkOutputFile(file: string): void {
  if (existsSync(file)) {
    throw new UsageError(
      "OutputExists",
      `${file} already exists. Choose another file with --output.`,
    );
  }
  try {
    accessSync(dirname(file), constants.W_OK);
  } catch (error) {
    throw new UsageError(
      "OutputNotWritable",
      `${file} can't be created (${getErrorMessage(error)}). Choose another file with --output.`,
    );
  }
}

/** Returns the redacted text of each collected file by path. Files are shortened afterwards, so that no secret is split. */
export function renderFiles(collector: Collector, redactor: Redactor): Map<string, string> {
  const files = new Map<string, string>();
  const add = (path: string, text: string): void => {
    const isTooLong = text.length > maxFileBytes;
    files.set(path, isTooLong ? text.slice(0, text.lastIndexOf("\n", maxFileBytes) + 1) : text);
    if (isTooLong) collector.addTruncation(path, `the first ${formatMebibytes(maxFileBytes)}`);
  };
  for (const [path, text] of collector.texts) add(path, redactor.redactText(text));
  for (const [path, document] of collector.documents) {
    add(path, escapeControlCharacters(toYaml(redactor.redactJson(document))));
  }
  return files;
}

/** Writes files below `root` to a gzipped tar archive that only its owner can read, and returns the archive's size. */
export async function writeArchive(
  file: string,
  root: string,
  files: ReadonlyMap<string, string>,
  mtime: Date,
): Promise<number> {
  const entries = [...files]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([path, text]) => new WriteEntry({ path: `${root}/${path}`, mode: 0o644, mtime }, text));
  const archive = await buffer(create({ gzip: true, portable: true }, entries));
  const temporary = `${file}.${process.pid}.part`;
  try {
    writeFileSync(temporary, archive, { mode: 0o600, flag: "wx" });
    renameSync(temporary, file);
  } finally {
    rmSync(temporary, { force: true });
  }
  return archive.length;
}
