import { getArray, getString, getValue, GuardError } from "../../util";
import type { HookInputs } from "../../validation";
import { getInput, hasInput } from "./inputPath";

/** Lists the hosts that get `enrolment.login`'s scripts, and whose SSH host key the program doesn't name. */
function listUnpinnedHosts(inputs: unknown): string[] {
  if (!hasInput(inputs, "enrolment.login")) return [];
  return getArray(getInput(inputs, "hypervisors"))
    .filter((host) => (getValue(host, "sshHostKey") ?? undefined) === undefined)
    .flatMap((host) => getString(host, "name") ?? []);
}

/** Rejects the preparation of a host that nothing identifies. The front-end already knows the keys of earlier hosts. */
export function checkHostKeys({ oldInputs, newInputs }: HookInputs): void {
  const known = listUnpinnedHosts(oldInputs);
  const names = listUnpinnedHosts(newInputs).filter((name) => !known.includes(name));
  if (names.length === 0) return;
  throw new GuardError(
    "HostKeyRequired",
    `hypervisors: \`enrolment.login\` would trust any server that answers as ${names.join(", ")}. Set each host's \`sshHostKey\` to the contents of its /etc/ssh/ssh_host_ed25519_key.pub.`,
  );
}
