import { commandName } from "../../lib/args/parse";
import { checkNewStack } from "../../lib/evaluate/config/stackConfig";
import { findValue, parseCommandLine } from "../../lib/pulumi/cli/flags";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import { selectedStack } from "../../lib/pulumi/selectedStack";
import { findBackend } from "../../lib/pulumi/state/backend";
import {
  loginAdvice,
  makeLocalState,
  missingPassphrase,
} from "../../lib/pulumi/state/localBackend";

const usage = `Runs Pulumi's own command line on this project's state, with its passphrase.

Example: ${commandName} pulumi stack output --show-secrets

Everything after \`pulumi\` goes to Pulumi: ${commandName} pulumi --help lists its commands.
`;

/** `pulumi`. */
export async function pulumiItself(
  args: readonly string[],
  { place, pulumi, say }: Tools,
): Promise<Answer> {
  if (args.length === 0) return { text: usage, code: 0 };
  const stack = await stackIn(args, () => selectedStack(pulumi, place));
  const backend = await findBackend(pulumi, stack, place);
  // Settings are written before the first `up`, too.
  const isBegun = setsValue(args) && backend?.configuration === undefined;
  const home = isBegun ? (backend?.place ?? (await makeLocalState(place, false))) : undefined;
  if (home !== undefined) {
    checkNewStack(place.folder, stack);
    const code = await pulumi.run(["stack", "select", "--create", stack], home);
    if (code !== 0) return { text: "", code };
  }
  // Without a login, some commands work as well, such as `pulumi login` itself.
  const found = home ?? backend?.place ?? place;
  const passphrase = missingPassphrase(found);
  if (passphrase !== undefined) say(passphrase);
  const code = await pulumi.run(args, found);
  if (code !== 0 && backend === undefined) say(loginAdvice);
  return { text: "", code };
}

function setsValue([command, ...words]: readonly string[]): boolean {
  return /^(config|cfg)$/.test(command ?? "") && words.some((word) => /^set(-all)?$/.test(word));
}

/** The stack that the words for Pulumi name, which decides on the state. */
async function stackIn(args: readonly string[], selected: () => Promise<string>): Promise<string> {
  return findValue(parseCommandLine(args).flags, "--stack") ?? selected();
}
