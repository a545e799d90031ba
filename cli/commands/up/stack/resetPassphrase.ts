import { readFileSync } from "node:fs";
import { shell } from "../../../../components/util";
import { commandName } from "../../../lib/args/parse";
import { fileOfStack, isSecure, withoutSalt } from "../../../lib/evaluate/config/stackConfig";
import { failureOf, type Place, type Result } from "../../../lib/pulumi/cli/runner";
import type { Tools } from "../../../lib/pulumi/commandContext";
import { formerName } from "../../../lib/pulumi/state/archivedStack";
import { Backend, findBackend } from "../../../lib/pulumi/state/backend";
import {
  hasPassphrase,
  isOwnState,
  makeLocalState,
  withKeptPassphrase,
  withPassphrase,
} from "../../../lib/pulumi/state/localBackend";
import { isConfirmed } from "../../../lib/terminal/prompt";
import { writeWhole } from "../../../lib/util/atomicWrite";
import { UsageError } from "../../../lib/util/errors";
import { isObject, type Json, type JsonObject, objectAt } from "../../../lib/util/json";
import { enumerated } from "../../../lib/util/text";
import { readProject, readYaml } from "../../../lib/yaml/projectFile";
import type { Request } from "../options";
import { canAsk, hiddenAnswer, secretAnswers } from "../plan/confirm";

interface ResetOptions {
  readonly stack: string;
  readonly own: Place;
  readonly request: Pick<Request, "isAgreed" | "localState">;
}

/**
 * Implements --new-passphrase: creates a new state, into which `up` then adopts the running resources. All prompts come
 * first. The old state is kept under another name, because a colleague may still know its passphrase. Returns the
 * options with which Pulumi finds the new passphrase.
 */
export async function renewPassphrase(
  { stack, own: base, request: { isAgreed: isApproved, localState } }: ResetOptions,
  { pulumi, say: log }: Tools,
  prompt = secretAnswers,
): Promise<Place> {
  const backend = await findBackend(pulumi, stack, base);
  const previous = backend?.configuration && (await checkPassphraseLost(backend));
  if (previous !== undefined && !isApproved) await confirmReset(stack);
  const file = fileOfStack(readProject(base.folder), stack);
  const text = file === undefined ? "" : readFileSync(file, "utf8");
  const paths = file === undefined ? [] : encryptedPaths(objectAt(readYaml(file), "config"));
  if (paths.length > 0) {
    const [were, them] = paths.length === 1 ? ["was", "its value"] : ["were", "their values"];
    log(`${enumerated(paths)} ${were} encrypted with the lost passphrase. Enter ${them} again.`);
  }
  const values = await prompt(paths);
  const execOptions = await withNewPassphrase(
    await resolveExecOptions(backend, base, localState),
    text,
  );
  await replaceState(
    { stack, former: previous, place: execOptions, file, text },
    { pulumi, say: log },
  );
  const newBackend = new Backend(pulumi, stack, execOptions);
  for (const [index, path] of paths.entries()) {
    await newBackend.succeed(["config", "set", "--secret", "--path", path], values[index]);
  }
  return isOwnState(execOptions) ? base : execOptions;
}

interface ReplaceOptions {
  readonly stack: string;
  /** Backend of the old state, if there is one. */
  readonly former: Backend | undefined;
  readonly place: Place;
  /** Path of the stack configuration file, if there is one. `text` is its content. */
  readonly file: string | undefined;
  readonly text: string;
}

/** Renames the old stack and creates an empty one. Rolls back on failure. */
async function replaceState(
  { stack, former: previous, place: execOptions, file, text }: ReplaceOptions,
  { pulumi, say: log }: Pick<Tools, "pulumi" | "say">,
): Promise<void> {
  const name = formerName(stack, new Date());
  await previous?.succeed(["stack", "rename", name]);
  try {
    // With the old salt, Pulumi would ask for the old passphrase.
    if (file !== undefined) writeWhole(file, withoutSalt(text));
    const code = await pulumi.run(["stack", "select", "--create", stack], execOptions);
    if (code !== 0) {
      throw new UsageError(
        "StackResetFailed",
        `Failed to recreate stack "${stack}". It is unchanged.`,
      );
    }
  } catch (error) {
    if (previous !== undefined) {
      await new Backend(pulumi, name, previous.place).succeed(["stack", "rename", stack]);
    }
    if (file !== undefined) writeWhole(file, text);
    throw error;
  }
  if (previous === undefined) return;
  const command = shell`pulumi stack select ${name}`;
  log(
    `The old state is kept as stack "${name}". If you find its passphrase, open it with ${commandName} ${command}.`,
  );
}

/** Prompts for the new passphrase, unless the environment provides one or the stack uses none. */
async function withNewPassphrase(execOptions: Place, stackFileText: string): Promise<Place> {
  if (hasPassphrase(execOptions.env) || !/^encryptionsalt:/m.test(stackFileText) || !canAsk()) {
    return execOptions;
  }
  const passphrase = await hiddenAnswer("New passphrase: ");
  if (!passphrase) throw new UsageError("Canceled", "No passphrase entered. Nothing was changed.");
  return { ...execOptions, env: { ...execOptions.env, PULUMI_CONFIG_PASSPHRASE: passphrase } };
}

async function confirmReset(stack: string): Promise<void> {
  const problem = `The secrets of stack "${stack}" can't be decrypted. A colleague may still know the passphrase. `;
  if (!canAsk()) {
    throw new UsageError(
      "ConfirmationRequired",
      `${problem}To create a new state anyway, add --yes.`,
    );
  }
  if (!(await isConfirmed(`${problem}Create a new state?`))) {
    throw new UsageError("Canceled", "Nothing was changed.");
  }
}

function resolveExecOptions(
  backend: Backend | undefined,
  base: Place,
  localState: boolean,
): Place | Promise<Place> {
  if (backend === undefined) return makeLocalState(base, localState);
  return isOwnState(backend.place) ? withPassphrase(base) : backend.place;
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
  // A corrupt file or an unreachable backend is no reason to archive the state.
  const unrelated = results.find(
    ({ code, stderr }) => code !== 0 && !/passphrase|decrypt/i.test(stderr),
  );
  if (unrelated !== undefined) throw failureOf(unrelated);
  const generated = withKeptPassphrase(backend.place);
  if (generated && (await tryDecrypt(backend.at(generated))).every(({ code }) => code === 0)) {
    throw new UsageError(
      "PassphraseNotLost",
      `The passphrase isn't lost: it is in ${generated.env["PULUMI_CONFIG_PASSPHRASE_FILE"] ?? ""}. ` +
        "Unset PULUMI_CONFIG_PASSPHRASE or PULUMI_CONFIG_PASSPHRASE_FILE, which overrides it.",
    );
  }
  return backend;
}

/** Runs the Pulumi commands that decrypt the stack's configuration and state. */
async function tryDecrypt(backend: Backend): Promise<Result[]> {
  return [
    await backend.ask(["config", "--show-secrets"]),
    await backend.ask(["stack", "export", "--show-secrets"]),
  ];
}

/** Returns the paths of the encrypted configuration values, in the syntax of `pulumi config set --path`. */
export function encryptedPaths(config: JsonObject): string[] {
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
  return Object.entries(config).flatMap(([key, value]) => walk(value, key));
}
