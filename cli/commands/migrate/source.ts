import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { CodedError, packageRoot, shell } from "../../../components/util";
import { type KubeApi, type ObjectRef, toObjectRef } from "../../lib/kubernetes/client";
import { getLabel } from "../../lib/kubernetes/objects";
import type { ExecOptions } from "../../lib/pulumi/cli/runner";
import { connectCluster } from "../../lib/pulumi/connection";
import { tryOrUndefined, UsageError } from "../../lib/util/errors";
import { pollUntil } from "../../lib/util/timeouts";
import { type Program, sanitize, sendScript } from "./program";

/** The front-end that a migration takes over, or hands the cloud back to. */
export interface Source {
  /** The server that the user has named. */
  readonly server: Program;
  /** Returns a Raft peer, with the same user and port. */
  readonly openPeer: (address: string) => Program;
  /** Starts or removes the pod of a Helm release. Does nothing to a server. */
  readonly scale: (replicas: 0 | 1) => Promise<void>;
}

const hostPattern = /^(\w[\w.-]*|\[[\da-f:]+\])$/i;

/** Opens `[ssh://][USER@]HOST[:PORT]` or `helm://NAMESPACE/RELEASE[?context=NAME]`. */
export async function openSource(location: string, execOptions: ExecOptions): Promise<Source> {
  const url = tryOrUndefined(
    () => new URL(location.includes("://") ? location : `ssh://${location}`),
  );
  if (url?.protocol === "helm:" && url.pathname.length > 1) return openRelease(url, execOptions);
  const isValid = url?.protocol === "ssh:" && url.password === "" && url.pathname.length <= 1;
  if (!isValid) {
    const message = `"${location}" isn't a source. Use USER@HOST, ssh://USER@HOST:PORT or helm://NAMESPACE/RELEASE.`;
    throw new UsageError("InvalidSource", message);
  }
  const server = openServer(url, url.hostname, execOptions);
  return {
    server,
    openPeer: (address) => openServer(url, address, execOptions),
    scale: () => Promise.resolve(),
  };
}

function openServer({ username, port }: URL, host: string, execOptions: ExecOptions): Program {
  if (!hostPattern.test(host)) {
    throw new UsageError("InvalidSource", `"${sanitize(host)}" isn't the address of a server.`);
  }
  const options = [
    "-T",
    ...["BatchMode=yes", "ConnectTimeout=20", "ServerAliveInterval=15", "ForwardAgent=no"].flatMap(
      (each) => ["-o", each],
    ),
    ...(username === "" ? [] : ["-l", decodeURIComponent(username)]),
    ...(port === "" ? [] : ["-p", port]),
  ];
  return withAgent(host, async (command, { stdin, stdout, stderr }) => {
    const remote = shell`sh -c '[ "$(id -u)" = 0 ] || set -- sudo -n "$@"; exec "$@"' sh ${command}`;
    const child = spawn(
      "ssh",
      [...options, "--", host.replaceAll(/[[\]]/g, ""), remote],
      execOptions,
    );
    // The program may exit before it has read its input.
    stdin?.pipe(child.stdin.on("error", () => undefined));
    child.stdout.pipe(stdout);
    child.stderr.pipe(stderr);
    await once(child, "close");
    return child.exitCode ?? 255;
  });
}

const container = "opennebula";

async function openRelease(url: URL, execOptions: ExecOptions): Promise<Source> {
  const [namespace, release] = [url.hostname, url.pathname.slice(1)];
  const context = url.searchParams.get("context") ?? undefined;
  const { api, name: cluster } = await connectCluster({ context }, execOptions);
  const statefulSet = (await api.list("apps/v1", "StatefulSet", namespace)).find(
    (each) =>
      getLabel(each, "app.kubernetes.io/instance") === release &&
      each.spec?.template?.spec?.containers?.some(({ name }) => name === container),
  );
  if (statefulSet === undefined) {
    const message = `Namespace ${namespace} in ${cluster} has no release "${release}" of the chart pablodelarco/opennebula-helm. For another cluster, append ?context=NAME.`;
    throw new UsageError("InvalidSource", message);
  }
  const { apiVersion, kind, name } = toObjectRef(statefulSet);
  const pod = { apiVersion: "v1", kind: "Pod", name: `${name}-0`, namespace };
  const server = withAgent(`pod ${pod.name}`, (command, streams) =>
    api.run(pod, container, command, streams),
  );
  const scale = async (replicas: number): Promise<void> => {
    await api.apply({ apiVersion, kind, metadata: { name, namespace }, spec: { replicas } });
    if (replicas > 0) await waitForSupervisor(api, pod);
  };
  return { server, openPeer: () => server, scale };
}

// The chart's entrypoint writes the database's address into oned.conf before it starts supervisord.
async function waitForSupervisor(api: KubeApi, pod: ObjectRef): Promise<void> {
  const hasStarted = async (): Promise<boolean> =>
    (await api.exec(pod, container, ["cat", "/proc/1/comm"]).catch(() => "")).startsWith(
      "supervisord",
    );
  if (await pollUntil(600, 1000, hasStarted)) return;
  throw new CodedError(
    "MigrationFailed",
    `Pod ${pod.name} doesn't start. Check its events and its log.`,
  );
}

/** Returns the program in docker/caretaker/migration, as one script. */
function withAgent(place: string, run: Program["run"]): Program {
  const seen = new Set<string>();
  const read = (name: string): string => {
    if (seen.has(name)) return "";
    seen.add(name);
    const directory = name === "listing" ? "library" : "caretaker";
    const text = readFileSync(
      join(packageRoot(), "docker", directory, "migration", `${name}.rb`),
      "utf8",
    );
    return text.replaceAll(/^require_relative '(\w+)'$/gm, (_, required: string) => read(required));
  };
  return sendScript({ place, run }, read("main"));
}
