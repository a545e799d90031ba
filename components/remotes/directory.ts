import { existsSync, readdirSync, readFileSync, realpathSync, statSync } from "node:fs";
import { dirname, join, resolve, sep } from "node:path";
import { CodedError, getErrorMessage, tryOrUndefined } from "../util";
import type { Problems } from "../validation";

/** The Kubernetes size limit of a ConfigMap or Secret. */
export const maxObjectBytes = 2 ** 20;

// Each file is in the Pulumi state four times, and has an entry in the pod's spec.
const maxTotalBytes = 4 * maxObjectBytes;
const maxEntries = 1000;

export interface LocalFile {
  /** Path relative to the directory, with forward slashes. */
  readonly name: string;
  readonly bytes: Buffer;
  readonly executable: boolean;
}

/** Reads the local directories of one input, and stops as soon as they exceed its limits. */
export class DirectoryReader {
  private totalBytes = 0;
  private entries = 0;

  constructor(private readonly problems: Problems) {}

  /** Returns the files of a directory in a stable order, or adds a problem and returns none. */
  read(property: string, directory: string): LocalFile[] {
    try {
      const files = this.walk(realpathSync(resolve(findProjectDirectory(), directory)), "");
      if (files.length === 0) throw new CodedError("InvalidInput", "has no files. Check the path.");
      return files;
    } catch (error) {
      const violation =
        error instanceof CodedError
          ? error.message
          : `can't be read: ${getErrorMessage(error)}. Check the path.`;
      this.problems.add(property, directory, violation);
      return [];
    }
  }

  private walk(root: string, prefix: string): LocalFile[] {
    const names = readdirSync(join(root, prefix)).filter((name) => !name.startsWith("."));
    return names.sort().flatMap((entry) => {
      const name = prefix + entry;
      // Directories count too, which also ends a cycle of links.
      this.entries += 1;
      if (this.entries > maxEntries) reject(`exceeds the input's limit of ${maxEntries} files`);
      // A link could copy any file of this computer to the hosts.
      const path = tryOrUndefined(() => realpathSync(join(root, name))) ?? "";
      if (!path.startsWith(root + sep)) {
        reject(`has the link ${name}, whose target isn't inside it`, "Replace it with a copy");
      }
      const stats = statSync(path);
      if (stats.isDirectory()) return this.walk(root, `${name}/`);
      if (!stats.isFile()) reject(`has ${name}, which isn't a regular file`, "Remove it");
      if (stats.size > maxObjectBytes) reject(`has ${name}, which exceeds the limit of 1 MiB`);
      this.totalBytes += stats.size;
      if (this.totalBytes > maxTotalBytes) reject("exceeds the input's limit of 4 MiB");
      return [{ name, bytes: readFileSync(path), executable: (stats.mode & 0o100) !== 0 }];
    });
  }
}

// A program with `main` runs in a subdirectory, and Pulumi doesn't tell a plugin where the project is.
function findProjectDirectory(directory = process.cwd()): string {
  if (["yaml", "yml"].some((type) => existsSync(join(directory, `Pulumi.${type}`)))) {
    return directory;
  }
  return dirname(directory) === directory
    ? process.cwd()
    : findProjectDirectory(dirname(directory));
}

function reject(problem: string, advice = "Put the large parts into a custom image"): never {
  throw new CodedError("InvalidInput", `${problem}. ${advice}.`);
}
