import type { IncomingMessage, ServerResponse } from "node:http";
import type { JsonObject } from "../../../cli/lib/util/json";
import { CliHarness } from "../cli/cliHarness";
import { buildKubeObject } from "../cli/desiredState";
import { FakeApiServer } from "./fakeApiServer";

/** Writes the response to a log request. `source` has the form "POD/CONTAINER". */
type LogHandler = (source: string, query: URLSearchParams, response: ServerResponse) => void;

/** A fake API server that streams container logs. */
export class FakeLogServer extends FakeApiServer {
  onLog: LogHandler = (source, query, response) => {
    response.end(`${query.get("previous") === "true" ? "previous " : ""}log of ${source}\n`);
  };

  protected override handle(request: IncomingMessage, response: ServerResponse, body: string) {
    const { pathname, search, searchParams } = new URL(request.url ?? "", "http://stub");
    const [, pod] = /\/pods\/([^/]+)\/log$/.exec(pathname) ?? [];
    if (pod === undefined || this.rejects(`GET ${pathname}`) !== undefined) {
      super.handle(request, response, body);
      return;
    }
    this.requests.push(`GET ${pathname}${search}`);
    this.onLog(`${pod}/${searchParams.get("container")}`, searchParams, response);
  }
}

/** Starts a log server, and creates a CLI project whose kubeconfig points to the server. */
export async function startLogServer(): Promise<{ cli: CliHarness; cluster: FakeLogServer }> {
  const [cli, cluster] = [new CliHarness(), new FakeLogServer()];
  cli.writeKubeconfig(await cluster.start());
  return { cli, cluster };
}

interface PodOptions {
  readonly labels?: JsonObject;
  readonly annotations?: JsonObject;
  readonly spec?: JsonObject;
  /** Overrides fields of each container's status. */
  readonly container?: JsonObject;
  readonly status?: JsonObject;
  readonly created?: string;
}

/** Builds a ready pod of the front-end "one". */
export function buildRunningPod(
  name: string,
  containers: readonly string[],
  options: PodOptions = {},
): JsonObject {
  const { annotations = {}, created = "2026-12-23T10:00:00Z" } = options;
  const labels = {
    "app.kubernetes.io/name": "opennebula",
    "app.kubernetes.io/instance": "one",
    ...options.labels,
  };
  const running = {
    ready: true,
    restartCount: 0,
    containerID: "containerd://1",
    state: { running: {} },
  };
  return buildKubeObject("Pod", name, {
    metadata: { labels, annotations, uid: name, creationTimestamp: created },
    spec: {
      nodeName: `node-of-${name}`,
      containers: containers.map((container) => ({ name: container })),
      ...options.spec,
    },
    status: {
      phase: "Running",
      conditions: [{ type: "Ready", status: "True" }],
      containerStatuses: containers.map((container) => ({
        name: container,
        ...running,
        ...options.container,
      })),
      ...options.status,
    },
  });
}

/** Builds the node of a pod from `buildRunningPod`. */
export function buildNodeOfPod(pod: string, isReady = true): JsonObject {
  const conditions = [{ type: "Ready", status: isReady ? "True" : "Unknown" }];
  return buildKubeObject("Node", `node-of-${pod}`, { status: { conditions } });
}
