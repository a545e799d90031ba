import * as pulumi from "@pulumi/pulumi";
import { hasReservedKeys } from "../configuration";
import {
  checkFields,
  checkInput,
  formatViolation,
  isDeferred,
  objectNameRule,
  type Problems,
  rejectSecret,
  type Rule,
  type WithDefaults,
} from "../validation";
import { DirectoryReader, maxObjectBytes } from "./directory";

/** A file or directory in `remotes` or `configFiles`. Each file is added, or replaces a packaged one. */
export interface RemotesFile {
  /**
   * Path of the file or directory. In `remotes`, it is relative to /var/lib/one/remotes, such as
   * "hooks/ft/fence_host.sh". In `configFiles`, it is relative to /etc/one.
   */
  path: string;
  /**
   * Contents of the file. Set exactly one of `content`, `directory`, `existingConfigMap` and `existingSecret`. The
   * contents of one input are limited to 1 MiB, and the secret ones to another 1 MiB.
   */
  content?: pulumi.Input<string>;
  /**
   * Local directory to copy to `path`, with its subdirectories but without names that start with a dot. It is absolute
   * or relative to Pulumi.yaml. Limits: 1 MiB for each file, and 4 MiB and 1,000 files for each input.
   */
  directory?: string;
  /**
   * Stores `content` or `directory` in a Secret instead of a ConfigMap. Required if `content` is a Pulumi secret.
   * Default: false.
   */
  secret?: boolean;
  /** Name of a ConfigMap in the same namespace that holds the file. It is read whenever the pod starts. */
  existingConfigMap?: pulumi.Input<string>;
  /** Name of a Secret in the same namespace that holds the file. It is read whenever the pod starts. */
  existingSecret?: pulumi.Input<string>;
  /** Key of the file in `existingConfigMap` or `existingSecret`. Default: the file name in `path`. */
  key?: string;
  /**
   * Makes the file executable. If false, a replaced file keeps its mode, and a new file is executable if it starts with
   * "#!". Default: false.
   */
  executable?: boolean;
}

/** The directory in the pod that each input's paths are relative to. */
export const fileRoots = { remotes: "/var/lib/one/remotes", configFiles: "/etc/one" } as const;
export type FileInput = keyof typeof fileRoots;

/** One file of an input. */
export interface RemotesFileSettings extends WithDefaults<
  RemotesFile,
  "secret" | "key" | "executable"
> {
  /** Path of the input's entry, such as "remotes[2]". */
  readonly input: string;
  /** The contents of a file from `directory`. */
  readonly bytes?: Buffer;
}

const examples = { remotes: "hooks/ft/fence_host.sh", configFiles: "vmm_exec/vmm_exec_kvm.conf" };

function createPathRule(input: FileInput): Rule<string> {
  const root = fileRoots[input];
  return (value) => {
    if (/^\/|^remotes\//.test(value)) {
      const inner = value.replace(/^(\/var\/lib\/one\/)?\/?remotes\/|^\/etc\/one\//, "");
      if (input === "remotes" && value.startsWith("/etc/one/")) {
        return `is outside ${root}. Add it to \`configFiles\`, with the path "${inner}".`;
      }
      const example = inner === value || inner.startsWith("/") ? examples[input] : inner;
      return `must be relative to ${root}, such as "${example}".`;
    }
    if (!/^[\w-][\w.-]*(\/[\w-][\w.-]*)*$/.test(value)) {
      return 'is not a valid file path. Use letters, digits, ".", "_", "-" and "/", and do not start a segment with a dot.';
    }
    if (value.length > 200) return "is too long. Use at most 200 characters.";
    return checkReplacement(input, value);
  };
}

function checkReplacement(input: FileInput, path: string): string | undefined {
  if (input === "remotes") {
    return path === "VERSION"
      ? "cannot be replaced, because OpenNebula uses it to detect outdated hosts. Remove the entry."
      : undefined;
  }
  if (/^monitor(\/|$)/.test(path)) return "is reserved for the monitoring keys. Use another path.";
  return hasReservedKeys(`${fileRoots[input]}/${path}`)
    ? "cannot be replaced, because the component relies on some of its keys. Use `settings` to edit it."
    : undefined;
}

const keyRule: Rule<string> = (value) =>
  /^[-._A-Za-z0-9]{1,253}$/.test(value) && !value.startsWith("..") && value !== "."
    ? undefined
    : 'is not a valid ConfigMap or Secret key. Use letters, digits, "-", "_" and ".".';

/** Validates the contents of a file. The error message never includes the contents. */
const contentRule: Rule<string> = (value) =>
  value.includes("\0")
    ? "is not text. Use `directory` or `existingConfigMap` for a binary file."
    : checkLineEndings(value);

function checkLineEndings(text: string): string | undefined {
  return /^#![^\n]*\r\n/.test(text)
    ? "has Windows line endings, so Linux cannot find the interpreter. Save the file with Unix line endings."
    : undefined;
}

/** Validates `remotes` or `configFiles`, and returns their files, including those in directories. */
export function resolveFiles(
  problems: Problems,
  input: FileInput,
  entries: readonly RemotesFile[] = [],
): RemotesFileSettings[] {
  const reader = new DirectoryReader(problems);
  const pathRule = createPathRule(input);
  checkSizes(problems, input, entries);
  const files = entries.flatMap((entry, index) => {
    const file = resolveFile(problems, `${input}[${index}]`, entry, pathRule);
    if (file.directory === undefined) return [file];
    const property = `${file.input}.directory`;
    return reader.read(property, file.directory).map(({ name, bytes, executable }) => {
      const path = `${file.path}/${name}`;
      const check = () => pathRule(path) ?? checkLineEndings(bytes.toString("latin1", 0, 256));
      if (pathRule(file.path) === undefined) problems.check(property, name, check);
      return { ...file, path, bytes, executable: executable || file.executable };
    });
  });
  checkPathConflicts(problems, files);
  return files;
}

function resolveFile(
  problems: Problems,
  input: string,
  file: RemotesFile,
  pathRule: Rule<string>,
): RemotesFileSettings {
  const { path, secret = false, executable = false } = file;
  const key = file.key ?? path.split("/").at(-1) ?? path;
  checkSources(problems, input, file);
  const content = file.content === undefined ? {} : resolveContent(problems, input, file);
  const rules = { existingConfigMap: objectNameRule, existingSecret: objectNameRule };
  void checkFields(problems, input, file, { path: pathRule, key: keyRule });
  const resolved = { ...file, ...content, secret, key, executable, input };
  return checkFields(problems, input, resolved, rules);
}

function resolveContent(problems: Problems, input: string, file: RemotesFile) {
  const { content = "", secret = false } = file;
  const property = `${input}.content`;
  const checked = checkInput(problems, property, content, { rule: contentRule, isSecret: true });
  if (secret) return { content: checked };
  const advice = "would be stored in a ConfigMap. Set `secret: true` on the file.";
  const plain = rejectSecret(property, content, advice);
  if (!isDeferred(content)) return { content };
  return {
    content: pulumi.all([plain, pulumi.unsecret(pulumi.output(checked))]).apply(([text]) => text),
  };
}

function checkSources(problems: Problems, property: string, file: RemotesFile): void {
  const sources = [file.content, file.directory, file.existingConfigMap, file.existingSecret];
  const count = sources.filter((source) => source !== undefined).length;
  if (count !== 1) {
    const violation =
      "must set exactly one of `content`, `directory`, `existingConfigMap` and `existingSecret`.";
    problems.addWithoutValue(property, violation, count === 0 ? "Required" : "Conflict");
  }
  const isStored = (file.content ?? file.directory) !== undefined;
  if (!isStored && file.secret === true) {
    const violation = "applies only to `content` and `directory`. Remove it.";
    problems.add(`${property}.secret`, true, violation, "Conflict");
  }
  if (isStored && file.key !== undefined) {
    const violation = "applies only to an existing ConfigMap or Secret. Remove it.";
    problems.add(`${property}.key`, file.key, violation, "Conflict");
  }
}

// A path cannot be a file in one entry and a directory in another.
function checkPathConflicts(problems: Problems, files: readonly RemotesFileSettings[]): void {
  const paths = files.map(({ path }) => path);
  files.forEach(({ path, input }, index) => {
    const property = `${input}.path`;
    if (paths.indexOf(path) < index) {
      problems.add(property, path, "is listed twice. List each file once.", "Duplicate");
    }
    const child = paths.find((other) => other.startsWith(`${path}/`));
    if (child !== undefined) {
      const violation = `is also the directory of "${child}". Change one of the two paths.`;
      problems.add(property, path, violation, "Conflict");
    }
  });
}

function checkSizes(problems: Problems, input: FileInput, files: readonly RemotesFile[]): void {
  for (const secret of [false, true]) {
    const group = files.filter((file) => (file.secret ?? false) === secret);
    const contents = group.map(({ content }) => (typeof content === "string" ? content : ""));
    const violation = getSizeViolation(contents, secret ? "Secret" : "ConfigMap");
    if (violation !== undefined) problems.addWithoutValue(input, violation, "OutOfRange");
  }
}

/** Returns an error message if the files together exceed the size limit of a ConfigMap or Secret. */
export function getSizeViolation(contents: readonly string[], kind: string): string | undefined {
  const size = contents.reduce((sum, content) => sum + Buffer.byteLength(content), 0);
  return size > maxObjectBytes
    ? `has ${size} bytes of content, but a ${kind} holds at most ${maxObjectBytes}. Use \`directory\` or \`existingConfigMap\` for the large files.`
    : undefined;
}

const driverPaths =
  /^(auth|datastore|etc|hooks|im|ipam|market|scheduler|tm|vgpu|vmm|vnm|onebex)\/|^(CommandManager\.rb|DriverLogger\.rb|create_container_image\.sh|scripts_common\.sh|vtpm_setup)$/;

/** Returns warnings about files outside the directories in which OpenNebula looks for drivers. */
export function getUnknownRemotesWarnings(
  files: readonly RemotesFileSettings[],
): readonly string[] {
  const unknown = files.filter(({ path }) => !driverPaths.test(path));
  const violation =
    'is outside the directories in which OpenNebula looks for drivers. Check the path, which should look like "hooks/ft/fence_host.sh".';
  return unknown
    .filter(({ input }, index) => input !== unknown[index - 1]?.input)
    .map(({ input, path }) => formatViolation(`${input}.path`, path, violation));
}
