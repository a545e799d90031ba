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
import { Failure } from "../../../lib/util/errors";
import { isObject, type Json, type JsonObject, objectAt } from "../../../lib/util/json";
import { enumerated } from "../../../lib/util/text";
import { readProject, readYaml } from "../../../lib/yaml/projectFile";
import type { Request } from "../options";
import { canAsk, hiddenAnswer, secretAnswers } from "../plan/confirm";

/** What `--new-passphrase` needs to know. */
interface Renewal {
  readonly stack: string;
  readonly own: Place;
  readonly request: Pick<Request, "isAgreed" | "localState">;
}

/**
 * Begins a stack's state anew with another passphrase, since nobody has the old one. `up` then takes over what runs. All
 * questions come first, and the old state stays under another name: a colleague may still know its passphrase. Returns
 * where Pulumi finds the new passphrase.
 */
export async function renewPassphrase(
  { stack, own, request: { isAgreed, localState } }: Renewal,
  { pulumi, say }: Tools,
  answers = secretAnswers,
): Promise<Place> {
  const backend = await findBackend(pulumi, stack, own);
  const former = backend?.configuration && (await checkedForLoss(backend));
  if (former !== undefined && !isAgreed) await agree(stack);
  const file = fileOfStack(readProject(own.folder), stack);
  const text = file === undefined ? "" : readFileSync(file, "utf8");
  const paths = file === undefined ? [] : encryptedPaths(objectAt(readYaml(file), "config"));
  if (paths.length > 0) {
    const [were, them] = paths.length === 1 ? ["was", "its value"] : ["were", "their values"];
    say(`${enumerated(paths)} ${were} encrypted with the lost passphrase. Type ${them} again.`);
  }
  const values = await answers(paths);
  const place = await withNewPassphrase(await placeFor(backend, own, localState), text);
  await beginAnew({ stack, former, place, file, text }, { pulumi, say });
  const next = new Backend(pulumi, stack, place);
  for (const [at, path] of paths.entries()) {
    await next.succeed(["config", "set", "--secret", "--path", path], values[at]);
  }
  return isOwnState(place) ? own : place;
}

interface Beginning {
  readonly stack: string;
  /** Backend of the old state; undefined if there is none. */
  readonly former: Backend | undefined;
  readonly place: Place;
  /** The stack's file, if it has one, and its text. */
  readonly file: string | undefined;
  readonly text: string;
}

/** Keeps the old state under another name, and makes a new one. If that fails, everything is as before. */
async function beginAnew(
  { stack, former, place, file, text }: Beginning,
  { pulumi, say }: Pick<Tools, "pulumi" | "say">,
): Promise<void> {
  const name = formerName(stack, new Date());
  await former?.succeed(["stack", "rename", name]);
  try {
    // With the old salt, Pulumi would ask for the old passphrase.
    if (file !== undefined) writeWhole(file, withoutSalt(text));
    const code = await pulumi.run(["stack", "select", "--create", stack], place);
    if (code !== 0) throw new Failure(`Stack "${stack}" can't begin anew, and is as it was.`);
  } catch (error) {
    if (former !== undefined) {
      await new Backend(pulumi, name, former.place).succeed(["stack", "rename", stack]);
    }
    if (file !== undefined) writeWhole(file, text);
    throw error;
  }
  if (former === undefined) return;
  const command = shell`pulumi stack select ${name}`;
  say(
    `The old state stays as stack "${name}": if you find its passphrase, you can open it (${commandName} ${command}).`,
  );
}

/** Asks for the new passphrase, where the old one was typed as well. */
async function withNewPassphrase(place: Place, file: string): Promise<Place> {
  if (hasPassphrase(place.env) || !/^encryptionsalt:/m.test(file) || !canAsk()) return place;
  const passphrase = await hiddenAnswer("New passphrase: ");
  if (!passphrase) throw new Failure("There is no new passphrase; nothing was changed.");
  return { ...place, env: { ...place.env, PULUMI_CONFIG_PASSPHRASE: passphrase } };
}

async function agree(stack: string): Promise<void> {
  const lead = `Nobody can read the secrets of stack "${stack}" here. `;
  if (!canAsk()) {
    throw new Failure(
      `${lead}To begin a new state all the same, add --yes. A colleague may still know the passphrase: ask first.`,
    );
  }
  const question = `${lead}A colleague may still know its passphrase. Begin a new state?`;
  if (!(await isConfirmed(question))) throw new Failure("Nothing was changed.");
}

function placeFor(
  backend: Backend | undefined,
  own: Place,
  isLocalWished: boolean,
): Place | Promise<Place> {
  if (backend === undefined) return makeLocalState(own, isLocalWished);
  return isOwnState(backend.place) ? withPassphrase(own) : backend.place;
}

/** The backend of a state that nobody can read. Another state stays as it is. */
async function checkedForLoss(backend: Backend): Promise<Backend> {
  const readings = await readingsOf(backend);
  if (readings.every(({ code }) => code === 0)) {
    throw new Failure(
      "--new-passphrase is for a passphrase that is lost, and Pulumi still reads the secrets of this stack; " +
        "to change the passphrase, run pulumi stack change-secrets-provider passphrase.",
    );
  }
  // A broken file or a backend that doesn't answer is no reason to put a state aside.
  const other = readings.find(
    ({ code, stderr }) => code !== 0 && !/passphrase|decrypt/i.test(stderr),
  );
  if (other !== undefined) throw failureOf(other);
  const kept = withKeptPassphrase(backend.place);
  if (kept && (await readingsOf(backend.at(kept))).every(({ code }) => code === 0)) {
    throw new Failure(
      `The passphrase isn't lost: ${kept.env["PULUMI_CONFIG_PASSPHRASE_FILE"] ?? ""} has it. ` +
        "PULUMI_CONFIG_PASSPHRASE or PULUMI_CONFIG_PASSPHRASE_FILE names another one; unset it.",
    );
  }
  return backend;
}

/** What Pulumi says when it has to show the secrets of a stack's settings and state. */
async function readingsOf(backend: Backend): Promise<Result[]> {
  return [
    await backend.ask(["config", "--show-secrets"]),
    await backend.ask(["stack", "export", "--show-secrets"]),
  ];
}

/** Where a configuration has encrypted values, as `pulumi config set --path` takes it. */
export function encryptedPaths(config: JsonObject): string[] {
  const below = (value: Json, path: string): string[] => {
    if (isSecure(value)) return [path];
    if (Array.isArray(value)) return value.flatMap((item, at) => below(item, `${path}[${at}]`));
    if (!isObject(value)) return [];
    return Object.entries(value).flatMap(([key, item]) =>
      below(item, /^[\w-]+$/.test(key) ? `${path}.${key}` : `${path}[${JSON.stringify(key)}]`),
    );
  };
  return Object.entries(config).flatMap(([key, value]) => below(value, key));
}
