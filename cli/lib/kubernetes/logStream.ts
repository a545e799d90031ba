import { once } from "node:events";
import { type IncomingMessage, request as httpRequest } from "node:http";
import { request as httpsRequest, type RequestOptions } from "node:https";
import type { Readable } from "node:stream";
import { text } from "node:stream/consumers";
import type { ClientNode as kubernetes } from "../../../components/kubeClient";

/** Query parameters of Kubernetes' pod log API. */
export interface LogQuery {
  readonly container: string;
  readonly follow?: boolean;
  readonly previous?: boolean;
  readonly timestamps?: boolean;
  readonly sinceSeconds?: number | undefined;
  readonly sinceTime?: string | undefined;
  readonly tailLines?: number | undefined;
}

/** Requests a pod's log. The Kubernetes client's `Log` class would drop the server's error message and stream errors. */
export async function requestLogStream(
  client: typeof kubernetes,
  kubeconfig: kubernetes.KubeConfig,
  pod: { readonly name: string; readonly namespace?: string | undefined },
  query: LogQuery,
  signal?: AbortSignal,
): Promise<Readable> {
  const server = (kubeconfig.getCurrentCluster()?.server ?? "").replace(/\/$/, "");
  const { name, namespace = "default" } = pod;
  const url = new URL(`${server}/api/v1/namespaces/${namespace}/pods/${name}/log`);
  for (const [key, value] of Object.entries(query)) {
    if (value !== undefined) url.searchParams.set(key, String(value));
  }
  const options: RequestOptions = signal === undefined ? {} : { signal };
  await kubeconfig.applyToHTTPSOptions(options);
  const request = (url.protocol === "http:" ? httpRequest : httpsRequest)(url, options);
  // Ignore the request's error event: a later connection error also fails the response stream, which reports it.
  request.on("error", () => undefined);
  const [response] = (await once(request.end(), "response")) as [IncomingMessage];
  if (response.statusCode === 200) return response;
  throw new client.ApiException(response.statusCode ?? 0, "", await text(response), {});
}

/** Yields the complete lines of each chunk of a stream, without line breaks. */
export async function* readLines(stream: Readable): AsyncGenerator<string[]> {
  let rest = "";
  for await (const chunk of stream.setEncoding("utf8") as AsyncIterable<string>) {
    const lines = chunk.split("\n");
    lines[0] = rest + (lines[0] ?? "");
    rest = lines.pop() ?? "";
    if (lines.length > 0) yield lines;
  }
  if (rest !== "") yield [rest];
}
