// Runs FireEdge and OneFlow as an earlier release did, beside today's, with the same packages and the same oned.
import { spawn } from "node:child_process";
import type { Cleanup } from "../../../support/mocha/cleanup";
import { projectRoot } from "../../../support/projectFiles";
import { eventually } from "../../../support/util/eventually";
import { runForOutput } from "../../../support/util/runCommand";
import { ports, type TenantCloud } from "./cloud";

type GuardedServer = "fireedge" | "oneflow";

export interface Release {
  readonly commit: string;
  /** Whether the servers had guards and their own files. Otherwise they had oned's files. */
  readonly isGuarded: boolean;
  /** Added to the port of each server. */
  readonly portOffset: number;
}

function buildStartScript(server: GuardedServer, isGuarded: boolean, port: number): string {
  if (server === "oneflow") {
    const program = isGuarded ? "oneflow/server.rb" : "/usr/lib/one/oneflow/oneflow-server.rb";
    return `echo 'require "socket"; TCPServer.prepend(Module.new { def initialize(host, _) = super(host, ${port}) })' >port.rb
      APP_ENV=production setsid -f ruby -r ./port.rb ${program}`;
  }
  return `echo 'const { prototype } = require("http").Server, { listen } = prototype;
      prototype.listen = function (_, ...rest) { return listen.call(this, ${port}, ...rest); };' >port.js
    OWN_ZONE=0 setsid -f node -r $PWD/port.js -r $PWD/federation/own_zone.js -r $PWD/runtime/fireedge_log.js \\
      -r $PWD/${isGuarded ? "fireedge/guard.js" : "console/tunnel.js"} /usr/lib/one/fireedge/dist/index.js`;
}

/** Forwards a local port to the pod's loopback, and returns its origin. */
async function forwardPort({ frontEnd }: TenantCloud, port: number, remains: Cleanup) {
  const args = ["port-forward", "-n", frontEnd.namespace, frontEnd.pod, `:${port}`];
  const forwarder = spawn("kubectl", args, { stdio: ["ignore", "pipe", "inherit"] });
  remains.add(() => void forwarder.kill());
  let address: string | undefined;
  forwarder.stdout.on("data", (text) => (address ??= /127\.0\.0\.1:\d+/.exec(String(text))?.[0]));
  await eventually(`port ${port} is forwarded`, () => Promise.resolve(address !== undefined));
  return `http://${address}`;
}

/** Starts a release's servers, which end with the pod, and returns the cloud as tenants reach it through them. */
export async function startRelease(
  cloud: TenantCloud,
  { commit, isGuarded, portOffset }: Release,
  remains: Cleanup,
): Promise<TenantCloud> {
  const pack = `git archive --format=tgz ${commit}:docker/library | base64`;
  const library = await runForOutput("bash", ["-o", "pipefail", "-c", pack], { cwd: projectRoot });
  const start = async (server: GuardedServer) => {
    const port = ports[server] + portOffset;
    const script = `set -e; cd "$(mktemp -d)"; base64 -d | tar -xz
      ${buildStartScript(server, isGuarded, port)} >log 2>&1 </dev/null
      timeout 120 sh -c 'until nc -z 127.0.0.1 ${port}; do sleep 1; done' || { cat log >&2; exit 1; }`;
    await cloud.runIn(isGuarded ? server : "oned", script, library);
    return forwardPort(cloud, port, remains);
  };
  return cloud.through({ fireedge: await start("fireedge"), oneflow: await start("oneflow") });
}
