import { randomBytes } from "node:crypto";
import { closeSync, existsSync, mkdirSync, openSync, rmSync, writeSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { commandName } from "../../args/parse";
import { warn } from "../../terminal/output";
import { isConfirmed } from "../../terminal/prompt";
import type { Place } from "../cli/runner";

const problem = "Pulumi isn't logged in to a backend";

/** Advice for a computer where Pulumi has no backend. */
export const loginAdvice = `${problem}; run ${commandName} pulumi login, or ${commandName} up --local-state.`;

/** Folder in which a project keeps its own state. */
export function stateFolder({ folder }: Place): string {
  return join(folder, ".pulumi");
}

/** The place with the variables that name the project's own state. */
function localPlace({ folder, env }: Place): Place {
  const file = passphraseFile(env);
  const isKept = !hasPassphrase(env) && existsSync(file);
  const passphrase = isKept ? { PULUMI_CONFIG_PASSPHRASE_FILE: file } : {};
  return { folder, env: { ...env, PULUMI_BACKEND_URL: `file://${folder}`, ...passphrase } };
}

/** The place, and that of the project's own state if there is one. */
export function statePlaces(place: Place): Place[] {
  return existsSync(stateFolder(place)) ? [place, localPlace(place)] : [place];
}

/** True if a place has the project's own state. */
export function isOwnState({ folder, env }: Place): boolean {
  return env["PULUMI_BACKEND_URL"] === `file://${folder}`;
}

/** Explains why Pulumi will ask for a passphrase, if the generated one for the project's own state is lost. */
export function missingPassphrase({ folder, env }: Place): string | undefined {
  if (!isOwnState({ folder, env }) || hasPassphrase(env)) return undefined;
  const file = passphraseFile(env);
  return (
    `The passphrase of the state in ${stateFolder({ folder, env })} isn't in ${file}, so Pulumi asks for it. ` +
    `Copy the file back, or give the passphrase in PULUMI_CONFIG_PASSPHRASE. If it is lost, run ${commandName} up --new-passphrase.`
  );
}

/**
 * Makes the folder of the project's own state, and a passphrase unless the user has one. It asks first, unless an
 * option says so.
 */
export async function makeLocalState(place: Place, isWished: boolean): Promise<Place> {
  const [state, file] = [stateFolder(place), passphraseFile(place.env)];
  if (!isWished) await ask(`the state in ${state}, and a passphrase for its secrets in ${file}`);
  const found = withPassphrase(place);
  mkdirSync(state, { mode: 0o700 });
  return found;
}

/** The place of the project's own state, with a passphrase that is made if there is none. */
export function withPassphrase(place: Place): Place {
  const file = passphraseFile(place.env);
  if (!hasPassphrase(place.env) && !existsSync(file)) makePassphrase(file);
  return localPlace(place);
}

/** The place with the passphrase that was made for the project's own states, and not the one in the variables. */
export function withKeptPassphrase({ folder, env }: Place): Place | undefined {
  const file = passphraseFile(env);
  if (!hasPassphrase(env) || !existsSync(file)) return undefined;
  const { PULUMI_CONFIG_PASSPHRASE: _, ...others } = env;
  return { folder, env: { ...others, PULUMI_CONFIG_PASSPHRASE_FILE: file } };
}

function passphraseFile(env: NodeJS.ProcessEnv): string {
  const configuration = env["XDG_CONFIG_HOME"] ?? join(env["HOME"] ?? homedir(), ".config");
  return join(configuration, "opennebula-kubernetes", "passphrase");
}

/** True if a passphrase is set. Pulumi takes an empty one for valid, but not an empty name of a file. */
export function hasPassphrase(env: NodeJS.ProcessEnv): boolean {
  return (
    env["PULUMI_CONFIG_PASSPHRASE"] !== undefined || Boolean(env["PULUMI_CONFIG_PASSPHRASE_FILE"])
  );
}

async function ask(choice: string): Promise<void> {
  if (!process.stdin.isTTY) {
    throw new Error(
      `${problem}; run ${commandName} pulumi login, or ${commandName} up --local-state to keep ${choice}.`,
    );
  }
  if (!(await isConfirmed(`${problem}. Keep ${choice}?`))) {
    throw new Error(`Run ${commandName} pulumi login, then try again.`);
  }
}

function makePassphrase(file: string): void {
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  const opened = openSync(file, "wx", 0o600);
  try {
    writeSync(opened, randomBytes(32).toString("base64url"));
  } catch (error) {
    // On a full disk, an empty file would stay, and Pulumi would take it for an empty passphrase.
    rmSync(file);
    throw error;
  } finally {
    closeSync(opened);
  }
  warn(`A passphrase was made in ${file}: the state needs it, so keep a copy.\n`);
}
