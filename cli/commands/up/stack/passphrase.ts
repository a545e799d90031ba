import { readFileSync } from "node:fs";
import { shell } from "../../../../components/util";
import { commandName } from "../../../lib/args/parser";
import { findStackFile, isSecure, removeEncryptionSalt } from "../../../lib/evaluate/stackConfig";
import {
  toPulumiError,
  type ExecOptions,
  type ProcessResult,
} from "../../../lib/pulumi/cli/runner";
import type { CommandContext } from "../../../lib/pulumi/commandContext";
import { Backend, findBackend } from "../../../lib/pulumi/state/backend";
import {
  hasPassphrase,
  isLocalBackend,
  createLocalBackend,
  withGeneratedPassphrase,
  withPassphrase,
} from "../../../lib/pulumi/state/localBackend";
import { getArchiveName } from "../../../lib/pulumi/state/state";
import { requireConfirmation } from "../../../lib/terminal/prompt";
import { writeFileAtomically } from "../../../lib/util/atomicWrite";
import { UsageError } from "../../../lib/util/errors";
import { formatList } from "../../../lib/util/format";
import { isObject, type Json, type JsonObject } from "../../../lib/util/json";
import { parseStackFile, readProject, readYaml } from "../../../lib/yaml/project";
import type { UpOptions } from "../options";
import { canPrompt, promptSecret, promptConfigSecrets } from "../prompts";

interface ResetOptions {
  readonly stack: string;
  readonly base: ExecOptions;
  readonly upOptions: Pick<UpOptions, "isApproved" | "localState">;
}

/**
 * Implements --new-passphrase: creates a new state, into which `up` then adopts the running resources. All prompts come
 * first. The old state is kept under another name, because a colleague may still know its passphrase. Returns the
 * options with which Pulumi finds the new passphrase.
 */
export async function resetPassphrase(
  { stack, base, upOptions: { isApproved, localState } }: ResetOptions,
  { pulumi, log }: CommandContext,
  prompt = promptConfigSecrets,
): Promise<ExecOptions> {
  const backend = await findBackend(pulumi, stack, base);
  const previous = backend?.configuration && (await checkPassphraseLost(backend));
  if (previous !== undefined && !isApproved) await confirmReset(stack);
  const file = findStackFile(readProject(base.cwd), stack);
  const text = file === undefined ? "" : readFileSync(file, "utf8");
  const paths = file === undefined ? [] : listEncryptedPaths(parseStackFile(readYaml(file)).config);
  if (paths.length > 0) {
    const [were, them] = paths.length === 1 ? ["was", "its value"] : ["were", "their values"];
    log(`${formatList(paths)} ${were} encrypted with the lost passphrase. Enter ${them} again.`);
  }
  const values = await prompt(paths);
  const resolved = await resolveExecOptions(backend, base, localState);
  const execOptions = await withNewPassphrase(resolved, text);
  await replaceState({ stack, previous, execOptions, file, text }, { pulumi, log });
  const newBackend = new Backend(pulumi, stack, execOptions);
  for (const [index, path] of paths.entries()) {
    await newBackend.queryOrThrow(["config", "set", "--secret", "--path", path], values[index]);
  }
  return isLocalBackend(execOptions) ? base : execOptions;
}

interface ReplaceOptions {
  readonly stack: string;
  /** Backend of the old state, if there is one. */
  readonly previous: Backend | undefined;
  readonly execOptions: ExecOptions;
  /** Path of the stack configuration file, if there is one. `text` is its content. */
  readonly file: string | undefined;
  readonly text: string;
}

/** Renames the old stack and creates an empty one. Rolls back on failure. */
async function replaceState(
  { stack, previous, execOptions, file, text }: ReplaceOptions,
  { pulumi, log }: Pick<CommandContext, "pulumi" | "log">,
): Promise<void> {
  const name = getArchiveName(stack, new Date());
  await previous?.queryOrThrow(["stack", "rename", name]);
  try {
    // Remove the old encryption salt, or Pulumi would ask for the old passphrase.
    if (file !== undefined) writeFileAtomically(file, removeEncryptionSalt(text));
    const code = await pulumi.run(["stack", "select", "--create", stack], execOptions);
    if (code !== 0) {
      throw new UsageError(
        "StackResetFailed",
        `Failed to recreate stack "${stack}". It is unchanged.`,
      );
    }
  } catch (error) {
    const archived = previous && new Backend(pulumi, name, previous.execOptions);
    await archived?.queryOrThrow(["stack", "rename", stack]);
    if (file !== undefined) writeFileAtomically(file, text);
    throw error;
  }
  if (previous === undefined) return;
  const command = shell`pulumi stack select ${name}`;
  log(
    `The old state is kept as stack "${name}". If you find its passphrase, open it with ${commandName} ${command}.`,
  );
}

/** Prompts for the new passphrase, unless the environment provides one or the stack uses none. */
async function withNewPassphrase(
  execOptions: ExecOptions,
  stackFileText: string,
): Promise<ExecOptions> {
  if (hasPassphrase(execOptions.env) || !/^encryptionsalt:/m.test(stackFileText) || !canPrompt()) {
    return execOptions;
  }
  const passphrase = await promptSecret("New passphrase: ");
  if (!passphrase) throw new UsageError("Canceled", "No passphrase entered. Nothing was changed.");
  return { ...execOptions, env: { ...execOptions.env, PULUMI_CONFIG_PASSPHRASE: passphrase } };
}

async function confirmReset(stack: string): Promise<void> {
  const problem = `The secrets of stack "${stack}" can't be decrypted. A colleague may still know the passphrase. `;
  const hint = `${problem}To create a new state anyway, add --yes.`;
  await requireConfirmation(`${problem}Create a new state?`, hint, { isTerminal: canPrompt() });
}

function resolveExecOptions(
  backend: Backend | undefined,
  base: ExecOptions,
  localState: boolean,
): ExecOptions | Promise<ExecOptions> {
  if (backend === undefined) return createLocalBackend(base, localState);
  return isLocalBackend(backend.execOptions) ? withPassphrase(base) : backend.execOptions;
}

/** Throws unless the stack's secrets can't be decrypted with any known passphrase. Returns `backend`. */
async function checkPassphraseLost(backend: Backend): Promise<Backend> {
  const results = await tryDecrypt(backend);
  if (results.every(({ code }) => code === 0)) {
    throw new UsageError(
      "PassphraseNotLost",
      "--new-passphrase is for a lost passphrase, but Pulumi can decrypt this stack's secrets. " +
        "To change the passphrase, run `pulumi stack change-secrets-provider passphrase`.",
    );
  }
  // Don't archive the state for errors unrelated to the passphrase, such as a corrupt file or unreachable backend.
  const unrelated = results.find(
    ({ code, stderr }) => code !== 0 && !/passphrase|decrypt/i.test(stderr),
  );
  if (unrelated !== undefined) throw toPulumiError(unrelated);
  const generated = withGeneratedPassphrase(backend.execOptions);
  const retried = generated && (await tryDecrypt(backend.withExecOptions(generated)));
  if (generated && retried?.every(({ code }) => code === 0)) {
    throw new UsageError(
      "PassphraseNotLost",
      `The passphrase isn't lost: it is in ${generated.env["PULUMI_CONFIG_PASSPHRASE_FILE"] ?? ""}. ` +
        "Unset PULUMI_CONFIG_PASSPHRASE or PULUMI_CONFIG_PASSPHRASE_FILE, which overrides it.",
    );
  }
  return backend;
}

/** Runs the Pulumi commands that decrypt the stack's configuration and state. */
async function tryDecrypt(backend: Backend): Promise<ProcessResult[]> {
  return [
    await backend.query(["config", "--show-secrets"]),
    await backend.query(["stack", "export", "--show-secrets"]),
  ];
}

/** Returns the paths of the encrypted configuration values, in the syntax of `pulumi config set --path`. */
export function listEncryptedPaths(config: JsonObject): string[] {
  const walk = (value: Json, path: string): string[] => {
    if (isSecure(value)) return [path];
    if (Array.isArray(value)) {
      return value.flatMap((item, index) => walk(item, `${path}[${index}]`));
    }
    if (!isObject(value)) return [];
    return Object.entries(value).flatMap(([key, item]) =>
      walk(item, /^[\w-]+$/.test(key) ? `${path}.${key}` : `${path}[${JSON.stringify(key)}]`),
    );
  };
  // Unless it is quoted, --path would turn a key such as "cloud:backup.password" into a nested object.
  const quote = (key: string): string =>
    key.replace(/[^:]*[.[][^:]*$/, (name) => `[${JSON.stringify(name)}]`);
  return Object.entries(config).flatMap(([key, value]) => walk(value, quote(key)));
}
