import { setTimeout } from "node:timers/promises";
import type * as client from "@kubernetes/client-node" with { "resolution-mode": "import" };
import { CodedError } from "../../../components/util";
import { commandName } from "../args/parse";
import { getErrorMessage } from "../util/errors";
import { limits } from "../util/inputSizeLimits";
import { tryParseJson, type JsonObject, getString } from "../util/json";

/** A failed API request. `code` is the HTTP status, or 0 if there is none, as after a connection error. */
export class ApiError extends Error {
  constructor(
    readonly code: number,
    message: string,
  ) {
    super(message);
  }
}

/** Extracts the message from an API server error response. */
export function getApiErrorMessage({ code, body }: client.ApiException<unknown>): string {
  const status = typeof body === "string" ? tryParseJson(body) : (body as JsonObject);
  if (typeof body === "string" && status === undefined) return body;
  return getString(status, "message") ?? `HTTP status ${code}`;
}

/** Maps the errors for a container that hasn't started to an empty log, and rethrows all others. */
export function ignoreMissingLog(error: unknown): "" {
  if (!(error instanceof ApiError)) throw error;
  // A busy kubelet may not know a new pod yet, and then returns a generic 404.
  const isUnknown =
    error.code === 404 && error.message.includes("could not find the requested resource");
  if (error.code === 400 || isUnknown) return "";
  throw error;
}

/** Collects all pages of a list response. Throws if the list exceeds the object limit. */
export async function collectPages(
  kind: string,
  fetchPage: (next: string | undefined) => Promise<client.KubernetesListObject<object> | undefined>,
): Promise<object[]> {
  const all: object[] = [];
  for (let next: string | undefined; ;) {
    const { items = [], metadata } = (await fetchPage(next)) ?? {};
    for (const item of items) all.push(item);
    if (all.length + (metadata?.remainingItemCount ?? 0) > limits.objects) {
      const message = `The cluster has more than ${limits.objects} objects of kind ${kind}.`;
      throw new CodedError("TooManyObjects", message);
    }
    next = metadata?._continue;
    if (!next) return all;
  }
}

/** Converts a response to plain JSON, because the client returns class instances and dates. */
export function toPlainJson(response: object): JsonObject {
  // The client renames a NetworkPolicy's `from` to `_from`. No label or annotation key can start with "_".
  const isPolicy = "spec" in response && "kind" in response && response.kind === "NetworkPolicy";
  const text = JSON.stringify(response);
  return JSON.parse(isPolicy ? text.replaceAll('"_from":', '"from":') : text) as JsonObject;
}

/** Resolves to undefined if the object or its kind doesn't exist. */
export async function ignoreNotFound<T>(request: Promise<T>): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    if (error.code === 404 || error.message.startsWith("Unrecognized API version")) {
      return undefined;
    }
    throw error;
  }
}

const timeoutSeconds = 15;

/** Rejects with an `ApiError` if the request doesn't settle within the timeout. */
export function withRequestTimeout<T>(request: Promise<T>): Promise<T> {
  const timeout = setTimeout(timeoutSeconds * 1000, undefined, { ref: false }).then(() => {
    throw new ApiError(0, `no response within ${timeoutSeconds} s`);
  });
  return Promise.race([request, timeout]);
}

/** Returns the HTTP status of a rejected WebSocket handshake, or undefined for other errors. */
export function getHandshakeStatus(error: unknown): number | undefined {
  const [, code] = /^Unexpected server response: (\d+)$/.exec(getErrorMessage(error)) ?? [];
  return code === undefined ? undefined : Number(code);
}

/** Explanations for rejected exec requests, for which the client reports only the HTTP status. */
const handshakeErrors: Readonly<Record<number, string>> = {
  403: "the current user can't run commands in pods (missing permission: create pods/exec)",
  404: `the front-end's pod doesn't exist. Run ${commandName} status to see why.`,
};

/** Extracts the cause of a connection error, as in "request to https://… failed, reason: connect ECONNREFUSED …". */
export function describeConnectionError(error: unknown): string {
  const cause = getErrorMessage(error).replace(/^.*, reason: /s, "");
  return handshakeErrors[getHandshakeStatus(error) ?? 0] ?? cause.replace(/\n.*/s, "");
}
