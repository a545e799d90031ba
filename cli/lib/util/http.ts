import type { RequestInit, Response } from "undici";
import { getProxyUrl } from "../../../components/kubeClient";

export type { Response };

/** Sends a request through the proxy of the environment, which the built-in `fetch` ignores. */
export async function fetchUrl(url: URL | string, options: RequestInit): Promise<Response> {
  const { fetch, ProxyAgent } = await import("undici");
  const proxy = getProxyUrl(String(url), process.env);
  return fetch(url, { ...options, ...(proxy && { dispatcher: new ProxyAgent(proxy) }) });
}
