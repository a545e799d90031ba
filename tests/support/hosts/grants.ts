// What hosts can do with the SSH agents that the front-end forwards to them.
import type { ExternalHost } from "./externalHost";

/** Returns a script for the pod that prints its name after a host has fetched it as an image, as a driver's clone does. */
export function buildImageFetch(host: string, address: string, option: string): string {
  const ssh = "ssh -o BatchMode=yes -o ControlPath=none";
  return `ruby -r /usr/local/lib/opennebula-kubernetes/confinement/grant -e '
    Confinement::Grant.open do |grant|
      grant.allow_image("/etc/hostname", nil)
      system(grant.environment, "${ssh} -nA ${host} ${ssh} -o ${option} ${address} tar | tar -xO", exception: true)
    end'`;
}

// sshd runs this at each login. A driver may add its certificate later, so the watch lasts as long as the agent.
const watcher = (targets: readonly string[]) => `[ -S "$SSH_AUTH_SOCK" ] || exit 0
exec </dev/null >/dev/null 2>&1
try() {
  keys=$(ssh-add -L) || return 1
  name=$(echo "$keys" | ssh-keygen -Lf - | sed -n 's/.*Key ID: "\\(.*\\)"/\\1/p')
  for target in ${targets.join(" ")}; do
    answer=$(ssh -nF /dev/null -o BatchMode=yes -o ConnectTimeout=3 -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null "$target" 'echo $((6 * 7))-canary' | head -c 9)
    echo "\${name:-key} $target $([ "$answer" = 42-canary ] && echo shell || echo none)" >>/tmp/agents
  done
}
try || { while [ -S "$SSH_AUTH_SOCK" ] && ! try; do sleep 0.1; done & }
`;

/** Makes a host try each agent that it receives against these servers. */
export function watchAgents(host: ExternalHost, targets: readonly string[]): void {
  host.write(".ssh/rc", watcher(targets));
}

/** The script for a host that prints each distinct attempt: the certificate's name or "key", the server, and "shell" or "none". */
export const listAttempts = "[ ! -e /tmp/agents ] || sort -u /tmp/agents";

/** Returns the attempts that gave a shell on a server other than a migration's destination. */
export function listEscapes(attempts: string): string[] {
  return attempts
    .split("\n")
    .filter((line) => line.endsWith(" shell") && !/^host:(\S+) \1 shell$/.test(line));
}
