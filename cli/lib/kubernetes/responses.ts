import { setTimeout } from "node:timers/promises";
import { type ApiResponse, parseStatus } from "../../../components/kubeClient";
import { CodedError } from "../../../components/util";
import { limits } from "../util/limits";

/** A failed API request. `code` is the HTTP status, or 0 if there is none, as after a connection error. */
export class ApiError extends Error {
  constructor(
    readonly code: number,
    message: string,
  ) {
    super(message);
  }
}

/** The connection to a command ended early, so its result is unknown. */
export class ConnectionLostError extends ApiError {
  constructor() {
    super(0, "the connection to the pod was lost. Run the command again.");
  }
}

/** Maps a lost connection to undefined, and rethrows all other errors. */
export function ignoreLostConnection(error: unknown): undefined {
  if (!(error instanceof ConnectionLostError)) throw error;
}

/** Converts an error response of the API server to an error. */
export function toApiError({ status, body }: ApiResponse): ApiError {
  const message = typeof body === "string" && body !== "" ? body.trim() : parseStatus(body).message;
  return new ApiError(status, message ?? `HTTP status ${status}`);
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

/** One page of a list response. */
export interface Page<Item> {
  readonly items?: readonly Item[] | null;
  readonly metadata?: { readonly continue?: string; readonly remainingItemCount?: number };
}

/** Collects all pages of a list response. Throws if the list exceeds the object limit. */
export async function collectPages<Item>(
  kind: string,
  fetchPage: (next: string | undefined) => Promise<Page<Item> | undefined>,
): Promise<Item[]> {
  const all: Item[] = [];
  for (let next: string | undefined; ;) {
    const page = await fetchPage(next);
    for (const item of page?.items ?? []) all.push(item);
    const remaining = page?.metadata?.remainingItemCount ?? 0;
    if (all.length + remaining > limits.objects) {
      const message = `The cluster has more than ${limits.objects} objects of kind ${kind}.`;
      throw new CodedError("TooManyObjects", message);
    }
    next = page?.metadata?.continue;
    if (!next) return all;
  }
}

/** Resolves to undefined if the object or its kind doesn't exist. */
export async function ignoreNotFound<T>(request: Promise<T>): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    if (error instanceof ApiError && error.code === 404) return undefined;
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
