import { existsSync, readdirSync, readFileSync } from "node:fs";
import { userInfo } from "node:os";
import { join } from "node:path";
import { getErrorMessage } from "../../../lib/util/errors";
import type { Host } from "./host";

/** The SSH server through which the front-end logs in to this host. */
export interface SshServer {
  /** Ports on which the server answers at the node's address, with 22 first. */
  readonly ports: readonly number[];
  /** Why the front-end can't log in, and how to fix that. */
  readonly problems: readonly string[];
}

/** An SSH login from the front-end to this host. */
export interface SshLogin {
  /** The user who installs the packages. */
  readonly user: string;
  /** The address that the front-end connects to. */
  readonly address: string;
  /** The CIDR that pod addresses are in. */
  readonly podRange: string;
}

type SshdConfig = ReadonlyMap<string, readonly string[]>;
type SshHost = Pick<Host, "runAsRoot" | "hasCommand" | "answersSsh">;

/** Finds the ports of this host's SSH server, and checks that its configuration admits the front-end. */
export async function inspectSshServer(host: SshHost, login: SshLogin): Promise<SshServer> {
  const config = host.hasCommand("sshd") ? await readConfig(host, login.user, login) : new Map();
  const ports: number[] = [];
  for (const port of await listCandidatePorts(host, config)) {
    if (await host.answersSsh(login.address, port)) ports.push(port);
  }
  if (ports.length === 0) {
    const problem = host.hasCommand("sshd")
      ? `No SSH server answers at ${login.address}. Run \`sudo systemctl enable --now ssh\`, and check ListenAddress in /etc/ssh/sshd_config.`
      : "No SSH server is installed. Run `sudo apt install openssh-server`.";
    return { ports, problems: [problem] };
  }
  if (!host.hasCommand("sshd")) return { ports, problems: [] };
  const problems = [
    ...findLoginProblems(config, login.user, login),
    ...findLoginProblems(await readConfig(host, "oneadmin", login), "oneadmin", login),
  ];
  return { ports, problems };
}

/** Returns the public key of this host's SSH server. The address is the host's own, so no other server can answer. */
export async function readHostKey(
  host: Pick<Host, "shell">,
  address: string,
  port: number,
): Promise<string> {
  const keys = await host.shell.output("ssh-keyscan", "-p", String(port), address);
  const key = / (ssh-ed25519 \S+)/.exec(keys) ?? /^[^#\s]+ (\S+ \S+)/m.exec(keys);
  if (key?.[1] !== undefined) return key[1];
  throw new Error(
    `The SSH server at ${address} has no host key. Run \`sudo ssh-keygen -A\`, and restart it.`,
  );
}

/** Returns the effective configuration for a login from a pod, with `Match` blocks applied. */
async function readConfig(host: SshHost, user: string, login: SshLogin): Promise<SshdConfig> {
  const source = login.podRange.replace(/\.\d+\/\d+$/, ".2");
  const connection = `user=${user},host=${source},addr=${source},laddr=${login.address}`;
  // -T needs /run/sshd, which a socket-activated server lacks until the first connection. -G doesn't, but needs OpenSSH 9.3.
  // -C is only accepted together with -T.
  const output = await host.runAsRoot("sshd", "-T", "-C", connection).catch((error: unknown) =>
    host.runAsRoot("sshd", "-G", "-T", "-C", connection).catch(() => {
      const message = `The SSH server's configuration can't be read (${getErrorMessage(error)}).`;
      throw new Error(`${message} Fix it, then run \`sudo systemctl restart ssh\`.`);
    }),
  );
  const config = new Map<string, string[]>();
  for (const [key = "", ...values] of output.split("\n").map((line) => line.split(" "))) {
    config.set(key, [...(config.get(key) ?? []), ...values]);
  }
  return config;
}

async function listCandidatePorts(host: SshHost, config: SshdConfig): Promise<number[]> {
  // With socket activation, the socket unit can have other ports than sshd_config. Without systemd, there is no such unit.
  const socket = await host
    .runAsRoot("systemctl", "show", "--property=Listen", "--value", "ssh.socket")
    .catch(() => "");
  const addresses = [...(config.get("listenaddress") ?? []), ...socket.split(/\s+/)];
  const ports = addresses.flatMap((address) => /:(\d+)$/.exec(address)?.[1] ?? []);
  return [...new Set(["22", ...(config.get("port") ?? []), ...ports].map(Number))];
}

function findLoginProblems(config: SshdConfig, user: string, { podRange }: SshLogin): string[] {
  const read = (key: string): readonly string[] => config.get(key) ?? [];
  const lists = (key: string): boolean => read(key).some((pattern) => matchesUser(pattern, user));
  const omits = (key: string): boolean => read(key).length > 0 && !lists(key);
  const methods = read("authenticationmethods");
  const blockers: readonly (readonly [isBlocked: boolean, fix: string])[] = [
    [
      user === "root" && read("permitrootlogin").some((v) => /^(no|forced)/.test(v)),
      "PermitRootLogin prohibit-password",
    ],
    [read("pubkeyauthentication").includes("no"), "PubkeyAuthentication yes"],
    [
      methods.length > 0 && !methods.some((method) => ["any", "publickey"].includes(method)),
      "AuthenticationMethods publickey",
    ],
    [
      config.has("authorizedkeysfile") &&
        !read("authorizedkeysfile").some((file) =>
          /^(%h\/|~\/)?\.ssh\/authorized_keys$/.test(file),
        ),
      "AuthorizedKeysFile .ssh/authorized_keys",
    ],
    [omits("allowusers"), `AllowUsers ${user}`],
    // Check AllowGroups only for root and oneadmin, whose group is known to have the same name as the user.
    [["root", "oneadmin"].includes(user) && omits("allowgroups"), `AllowGroups ${user}`],
    [
      read("denyusers").some((entry) => !entry.includes("@") && matchesUser(entry, user)),
      "DenyUsers nobody",
    ],
  ];
  const fixes = blockers.filter(([isBlocked]) => isBlocked).map(([, fix]) => `\n      ${fix}`);
  if (fixes.length === 0) return [];
  return [
    `The SSH server rejects key logins as ${user}, which the front-end needs. Append this to /etc/ssh/sshd_config, then run ` +
      "`sudo systemctl reload ssh`:" +
      `\n    Match User ${user} Address ${podRange}${fixes.join("")}`,
  ];
}

function matchesUser(pattern: string, user: string): boolean {
  const [name = ""] = pattern.split("@");
  const source = name
    .replaceAll(/[^\w*?]/g, "\\$&")
    .replaceAll("*", ".*")
    .replaceAll("?", ".");
  return new RegExp(`^${source}$`).test(user);
}

/** The person who runs `quickstart`. Under sudo, this is the user who called sudo. */
export interface User {
  readonly name: string;
  readonly home: string;
}

/** The SSH keys that can log in to the first VM. */
export interface UserKeys {
  readonly publicKeys: readonly string[];
  /** Path of a private key on this host that belongs to one of the public keys. */
  readonly identityFile: string;
  /** True if `identityFile` doesn't exist yet. */
  readonly needsKey: boolean;
}

/** The comment of the key with which the front-end logs in as root. */
export const enrollmentKeyComment = "opennebula-kubernetes";

const generatedKey = "opennebula-quickstart";

/** Returns the user who runs this command. */
export async function findUser({ shell }: Host, env: NodeJS.ProcessEnv): Promise<User> {
  const { uid, username, homedir } = userInfo();
  const name = env["SUDO_USER"];
  if (uid !== 0 || !name) return { name: username, home: env["HOME"] || homedir };
  const entry = await shell.output("getent", "passwd", name);
  return { name, home: entry.split(":")[5] ?? homedir };
}

/**
 * Returns the user's key pairs in ~/.ssh, and the keys that can log in as the user. On a server, the private key is usually on
 * the user's workstation.
 */
export function readUserKeys({ home }: User): UserKeys {
  const directory = join(home, ".ssh");
  const files = existsSync(directory) ? readdirSync(directory) : [];
  const identities = [generatedKey, "id_ed25519", "id_ecdsa", "id_rsa"]
    .filter((file) => files.includes(file))
    .map((file) => join(directory, file))
    .filter((path) => readKeys(`${path}.pub`).length > 0);
  const sources = [...identities.map((path) => `${path}.pub`), join(directory, "authorized_keys")];
  return {
    publicKeys: [...new Set(sources.flatMap(readKeys))],
    identityFile: identities[0] ?? join(directory, generatedKey),
    needsKey: identities.length === 0,
  };
}

/** Returns the user's keys, after generating a key pair if the user has none. */
export async function ensureUserKeys({ shell }: Host, user: User): Promise<UserKeys> {
  const keys = readUserKeys(user);
  if (!keys.needsKey) return keys;
  // Derive the public key in a separate step, so that it is also recreated for an existing private key.
  const script = `mkdir -p -m 700 "\${1%/*}"; [[ -e $1 ]] || ssh-keygen -q -t ed25519 -N '' -f "$1"; ssh-keygen -y -f "$1" >"$1.pub"`;
  const asUser = user.name === userInfo().username ? [] : ["sudo", "-u", user.name];
  const [command, ...args] = [...asUser, "bash", "-ec", script, "bash", keys.identityFile];
  await shell.output(command, ...args);
  return readUserKeys(user);
}

// Reads the public keys in a file. Skips keys with options, such as a forced command, which aren't meant for a root
// login. Drops comments, because OpenNebula expands variables in them.
function readKeys(path: string): string[] {
  const lines = existsSync(path) ? readFileSync(path, "utf8").split("\n") : [];
  return lines.flatMap((line) => {
    const [type = "", key = "", comment] = line.trim().split(/\s+/);
    const isKey = /^(sk-)?(ssh|ecdsa)-[\w@.-]+$/.test(type) && /^AAAA[\w+/=]+$/.test(key);
    return isKey && comment !== enrollmentKeyComment ? [`${type} ${key}`] : [];
  });
}

const rootKeysFile = "/root/.ssh/authorized_keys";

export async function hasAuthorizedKey(
  line: string,
  host: Host,
  file = rootKeysFile,
): Promise<boolean> {
  const lines = await host.runAsRoot("bash", "-c", 'cat "$1" 2>/dev/null || true', "bash", file);
  return lines.split("\n").includes(line);
}

export async function addAuthorizedKey(
  line: string,
  host: Host,
  file = rootKeysFile,
): Promise<void> {
  // Appends the key on a line of its own, even if `authorized_keys` lacks a final newline.
  const script = `install -d -m 700 "\${1%/*}"; touch "$1"; chmod 600 "$1"
    [[ -z $(tail -c 1 "$1") ]] || echo >>"$1"; echo "$2" >>"$1"`;
  await host.runAsRoot("bash", "-ec", script, "bash", file, line);
}

export async function removeAuthorizedKey(
  line: string,
  host: Host,
  file = rootKeysFile,
): Promise<void> {
  // Replace the file atomically, so that a full disk or a power failure can't lock users out. `cp -p` keeps owner and
  // mode.
  const script = `[[ -e $1 ]] || exit 0; file=$(realpath "$1"); cp -p "$file" "$file.new"
    grep -vxF -- "$2" "$file" >"$file.new" || (( $? == 1 )); sync "$file.new"; mv "$file.new" "$file"`;
  await host.runAsRoot("bash", "-ec", script, "bash", file, line);
}
