import { once } from "node:events";
import { type IncomingMessage, request as httpRequest } from "node:http";
import { request as httpsRequest, type RequestOptions } from "node:https";
import { text } from "node:stream/consumers";
import { tryParseJson } from "../util";
import { loadKubeconfigInto } from "./kubeconfigAuthentication";
import {
  resolveKubeContext,
  type ProviderEnvironment,
  type ProviderSettings,
} from "./resolveKubeconfigContext";

const timeoutMilliseconds = 20_000;

/** Loads @kubernetes/client-node, which is too large to load at start-up. */
export function loadClientNode() {
  return import("./clientNode.mjs");
}

/** Returns a function that sends JSON requests to the cluster of a Kubernetes provider. */
export async function openRestClient(settings: ProviderSettings, environment: ProviderEnvironment) {
  const { kubeconfig } = resolveKubeContext(settings, environment);
  const { KubeConfig } = await loadClientNode();
  const config = new KubeConfig();
  if (kubeconfig === undefined) config.loadFromCluster();
  else await loadKubeconfigInto(config, kubeconfig);
  const server = (config.getCurrentCluster()?.server ?? "").replace(/\/$/, "");
  const send = server.startsWith("http:") ? httpRequest : httpsRequest;

  return async (method: string, path: string, body?: unknown, contentType = "application/json") => {
    const payload = body === undefined ? "" : JSON.stringify(body);
    const options: RequestOptions = {
      method,
      headers: {
        Accept: "application/json",
        "Content-Type": contentType,
        "Content-Length": Buffer.byteLength(payload),
      },
      signal: AbortSignal.timeout(timeoutMilliseconds),
    };
    await config.applyToHTTPSOptions(options);
    const request = send(server + path, options);
    // Ignore the request's error event, because reading the response body below reports the same error.
    request.on("error", () => undefined);
    const [response] = (await once(request.end(payload), "response")) as [IncomingMessage];
    return { status: response.statusCode ?? 0, body: tryParseJson(await text(response)) };
  };
}
