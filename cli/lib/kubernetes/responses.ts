import { setTimeout } from "node:timers/promises";
import type * as client from "@kubernetes/client-node" with { "resolution-mode": "import" };
import { commandName } from "../args/parse";
import { errorText } from "../util/errors";
import { limits } from "../util/inputLimits";
import { type JsonObject, textAt } from "../util/json";

/** An error of the API server, with its HTTP status; 0 if it can't be reached. */
export class ApiError extends Error {
  constructor(
    readonly code: number,
    message: string,
  ) {
    super(message);
  }
}

/** Message of a refusal by the API server. */
export function messageOf({ code, body }: client.ApiException<unknown>): string {
  let status = body;
  try {
    if (typeof body === "string") status = JSON.parse(body);
  } catch {
    return String(body);
  }
  return textAt(status as JsonObject, "message") ?? `HTTP status ${code}`;
}

/** The log of a pod that hasn't started. A busy kubelet doesn't know of each pod at once, and then its refusal names none. */
export function orNoLog(error: unknown): "" {
  const { code, message } = error instanceof ApiError ? error : new ApiError(0, "");
  const isUnknown = code === 404 && message.includes("could not find the requested resource");
  if (code === 400 || isUnknown) return "";
  throw error;
}

/** The objects of a list that the API server gives in pages; throws if there are too many. */
export async function allPages(
  kind: string,
  page: (next: string | undefined) => Promise<client.KubernetesListObject<object> | undefined>,
): Promise<object[]> {
  const all: object[] = [];
  for (let next: string | undefined; ;) {
    const { items = [], metadata } = (await page(next)) ?? {};
    for (const item of items) all.push(item);
    if (all.length + (metadata?.remainingItemCount ?? 0) > limits.objects) {
      throw new Error(`the cluster has more than ${limits.objects} objects of the kind ${kind}`);
    }
    next = metadata?._continue;
    if (!next) return all;
  }
}

/** JSON of an answer, for comparisons: the client makes dates and instances of classes. */
export function plain(answer: object): JsonObject {
  // The client's name for the peers in a NetworkPolicy. No label or annotation begins like this.
  const isPolicy = "spec" in answer && "kind" in answer && answer.kind === "NetworkPolicy";
  const text = JSON.stringify(answer);
  return JSON.parse(isPolicy ? text.replaceAll('"_from":', '"from":') : text) as JsonObject;
}

/** Undefined if the server doesn't know the object or, by its answer or the client's error, the kind. */
export async function orUndefined<T>(request: Promise<T>): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    const isUnknown =
      error instanceof ApiError &&
      (error.code === 404 || error.message.startsWith("Unrecognized API version"));
    if (isUnknown) return undefined;
    throw error;
  }
}

const longestSeconds = 15;

/** The answer of a request, unless it takes too long. */
export function inTime<T>(request: Promise<T>): Promise<T> {
  const late = setTimeout(longestSeconds * 1000, undefined, { ref: false }).then(() => {
    throw new ApiError(0, `no answer within ${longestSeconds} s`);
  });
  return Promise.race([request, late]);
}

/** The HTTP status by which a server refuses a WebSocket; undefined for another error. */
export function codeOf(error: unknown): number | undefined {
  const [, code] = /^Unexpected server response: (\d+)$/.exec(errorText(error)) ?? [];
  return code === undefined ? undefined : Number(code);
}

/** Why a server opens no connection to a pod. The client only knows the status. */
const refusals: Readonly<Record<number, string>> = {
  403: "this user may not run commands in pods (the right to create pods/exec is missing)",
  404: `the front-end's pod isn't there; ${commandName} status says why`,
};

/** Why there was no answer. The reason is at the end: "request to https://… failed, reason: connect ECONNREFUSED …". */
export function reasonOf(error: unknown): string {
  const refusal = refusals[codeOf(error) ?? 0];
  if (refusal !== undefined) return refusal;
  const [line = ""] = errorText(error)
    .replace(/^.*, reason: /s, "")
    .split("\n");
  return line;
}

/** An object's identity, as the client takes it. */
export function headerOf({
  apiVersion,
  kind,
  name,
  namespace,
}: Readonly<Record<"apiVersion" | "kind" | "name", string>> & {
  readonly namespace?: string | undefined;
}) {
  return { apiVersion, kind, metadata: { name, ...(namespace && { namespace }) } };
}
