import { existsSync, readFileSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import * as v from "valibot";
import { splitNameAndTag } from "../../../components/image";
import { ProcessRunner } from "../pulumi/cli/subprocess";
import { getRequestErrorMessage } from "../util/errors";
import { fetchUrl, type Response } from "../util/http";
import { tryParseJson } from "../util/json";
import { readJsonResponse } from "../util/limits";
import { matchShape, maybe, maybeString, recordOf } from "../util/shape";

export interface ImageReference {
  readonly host: string;
  readonly path: string;
  /** The tag or digest. */
  readonly reference: string;
}

/** Parses an image reference like Docker does. A reference without a host points to Docker Hub. */
export function parseImageReference(image: string): ImageReference {
  const [named = "", digest] = image.split("@");
  const { name, tag = "latest" } = splitNameAndTag(named);
  const [first = "", ...rest] = name.split("/");
  const hasHost = rest.length > 0 && /[.:]|^localhost$/.test(first);
  const path = hasHost ? rest.join("/") : rest.length === 0 ? `library/${name}` : name;
  return { host: hasHost ? first : "docker.io", path, reference: digest ?? tag };
}

/** A registry's response. The status is 0 if the registry is unreachable. */
export interface RegistryResponse {
  readonly status: number;
  readonly reason: string;
  readonly location?: string | undefined;
  /** True if the response came from the macOS AirPlay Receiver, which listens on port 5000. */
  readonly isAirPlay?: boolean;
}

const tokenShape = v.object({ token: maybeString, access_token: maybeString });

/** A client for the OCI distribution API. */
export class RegistryClient {
  private authorization: string | undefined;

  constructor(
    private readonly repository: ImageReference,
    private readonly actions: "pull" | "pull,push",
    private readonly credentials: RegistryCredentials | undefined,
    private readonly isInsecure: boolean,
  ) {}

  /** Tests push access by starting an upload and canceling it, which leaves nothing in the registry. */
  async tryPush(): Promise<RegistryResponse> {
    const upload = await this.request("POST", `/v2/${this.repository.path}/blobs/uploads/`);
    if (upload.status === 202 && upload.location !== undefined) {
      await this.request("DELETE", upload.location);
    }
    return upload;
  }

  /** Requests the image's manifest. */
  findImage(): Promise<RegistryResponse> {
    const { path, reference } = this.repository;
    return this.request("HEAD", `/v2/${path}/manifests/${reference}`);
  }

  private async request(method: string, path: string): Promise<RegistryResponse> {
    try {
      let response = await this.send(method, path);
      const challenge = response.headers.get("www-authenticate") ?? "";
      if (response.status === 401 && this.authorization === undefined) {
        this.authorization = await this.authorize(challenge);
        if (this.authorization !== undefined) response = await this.send(method, path);
      }
      const { status, statusText, headers } = response;
      const location = headers.get("location") ?? undefined;
      const isAirPlay = /^AirTunes\b/.test(headers.get("server") ?? "");
      return { status, reason: `${status} ${statusText}`.trim(), location, isAirPlay };
    } catch (error) {
      return { status: 0, reason: getRequestErrorMessage(error) };
    }
  }

  private send(method: string, path: string): Promise<Response> {
    const { host } = this.repository;
    const scheme = this.isInsecure ? "http" : "https";
    const registry = new URL(`${scheme}://${host === "docker.io" ? "registry-1.docker.io" : host}`);
    const url = new URL(path, registry);
    const headers: Record<string, string> = { accept: manifestTypes };
    // An upload may continue on another server, which must not receive these credentials.
    if (this.authorization !== undefined && url.origin === registry.origin) {
      headers["authorization"] = this.authorization;
    }
    return fetchUrl(url, { method, headers, signal: AbortSignal.timeout(15_000) });
  }

  private async authorize(challenge: string): Promise<string | undefined> {
    const basic = this.credentials && formatBasicAuth(this.credentials);
    if (!/^bearer /i.test(challenge)) return basic;
    const url = getTokenUrl(challenge, this.isInsecure);
    url.searchParams.set("scope", `repository:${this.repository.path}:${this.actions}`);
    const headers = basic === undefined ? undefined : { authorization: basic };
    const response = await fetchUrl(url, { headers, signal: AbortSignal.timeout(15_000) });
    if (!response.ok) return undefined;
    const body = matchShape(tokenShape, await readJsonResponse(response));
    return `Bearer ${body?.token ?? body?.access_token ?? ""}`;
  }
}

function formatBasicAuth({ username, password }: RegistryCredentials): string {
  return `Basic ${Buffer.from(`${username}:${password}`).toString("base64")}`;
}

/** Returns the token endpoint from a registry's challenge. The endpoint must use TLS if the registry does. */
export function getTokenUrl(challenge: string, isInsecure: boolean): URL {
  const getParameter = (name: string): string =>
    new RegExp(`\\b${name}="([^"]*)"`).exec(challenge)?.[1] ?? "";
  const url = new URL(getParameter("realm"));
  if (url.protocol !== "https:" && !isInsecure) {
    throw new Error(`the registry requests credentials at ${url.origin} without TLS`);
  }
  url.searchParams.set("service", getParameter("service"));
  return url;
}

// Image manifests and indexes, in the OCI and Docker formats.
const manifestTypes = [
  "application/vnd.oci.image.index.v1+json",
  "application/vnd.oci.image.manifest.v1+json",
  "application/vnd.docker.distribution.manifest.list.v2+json",
  "application/vnd.docker.distribution.manifest.v2+json",
].join(", ");

export interface RegistryCredentials {
  readonly username: string;
  readonly password: string;
}

const dockerConfigShape = v.object({
  credHelpers: recordOf(maybeString),
  credsStore: maybeString,
  auths: recordOf(maybe(v.object({ auth: maybeString }))),
});

const helperOutputShape = v.object({ Username: maybeString, Secret: maybeString });

/** Reads the credentials that `docker login` stored for a registry. Returns undefined if there are none. */
export async function readRegistryCredentials(
  host: string,
  env: NodeJS.ProcessEnv = process.env,
): Promise<RegistryCredentials | undefined> {
  const directory = env["DOCKER_CONFIG"] ?? join(env["HOME"] ?? homedir(), ".docker");
  const file = join(directory, "config.json");
  if (!existsSync(file)) return undefined;
  const config = matchShape(dockerConfigShape, tryParseJson(readFileSync(file, "utf8")));
  // Docker stores the Docker Hub credentials under this legacy URL.
  const key = host === "docker.io" ? "https://index.docker.io/v1/" : host;
  const helper = config?.credHelpers[key] ?? config?.credsStore;
  if (helper !== undefined) return runCredentialHelper(`docker-credential-${helper}`, key, env);
  const encoded = config?.auths[key]?.auth;
  if (encoded === undefined) return undefined;
  const [username = "", ...password] = Buffer.from(encoded, "base64").toString().split(":");
  return { username, password: password.join(":") };
}

async function runCredentialHelper(
  command: string,
  key: string,
  env: NodeJS.ProcessEnv,
): Promise<RegistryCredentials | undefined> {
  const runner = new ProcessRunner({ env }, AbortSignal.timeout(15_000));
  const result = await runner.capture(command, ["get"], key).catch(() => undefined);
  if (result?.code !== 0) return undefined;
  const { Username: username, Secret: password } =
    matchShape(helperOutputShape, tryParseJson(result.stdout)) ?? {};
  return username && password ? { username, password } : undefined;
}
