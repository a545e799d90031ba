import { nameAndTag } from "../../../components/image";
import { requestErrorText } from "../util/errors";
import { jsonOf } from "../util/inputLimits";
import { type JsonObject, textAt } from "../util/json";
import type { Credentials } from "./dockerCredentials";

/** An image in a registry. */
export interface Repository {
  readonly host: string;
  readonly path: string;
  /** Tag or digest. */
  readonly reference: string;
}

/** Splits a reference as Docker does: without a host it is on Docker Hub. */
export function repositoryOf(image: string): Repository {
  const [named = "", digest] = image.split("@");
  const { name, tag = "latest" } = nameAndTag(named);
  const [first = "", ...rest] = name.split("/");
  const hasHost = rest.length > 0 && /[.:]|^localhost$/.test(first);
  const path = hasHost ? rest.join("/") : rest.length === 0 ? `library/${name}` : name;
  return { host: hasHost ? first : "docker.io", path, reference: digest ?? tag };
}

/** A registry's answer; its status is 0 if the registry can't be reached. */
export interface Answer {
  readonly status: number;
  readonly reason: string;
  readonly location?: string | undefined;
  /** True if AirPlay of macOS answered, which takes port 5000. */
  readonly isAirPlay?: boolean;
}

/** A client of the API in the OCI distribution specification. */
export class Registry {
  private authorization: string | undefined;

  constructor(
    private readonly repository: Repository,
    private readonly actions: "pull" | "pull,push",
    private readonly credentials: Credentials | undefined,
    private readonly isInsecure: boolean,
  ) {}

  /** Starts an upload and cancels it, which leaves nothing in the registry. */
  async tryPush(): Promise<Answer> {
    const begun = await this.ask("POST", `/v2/${this.repository.path}/blobs/uploads/`);
    if (begun.status === 202 && begun.location !== undefined) {
      await this.ask("DELETE", begun.location);
    }
    return begun;
  }

  /** Looks for the image. */
  findImage(): Promise<Answer> {
    const { path, reference } = this.repository;
    return this.ask("HEAD", `/v2/${path}/manifests/${reference}`);
  }

  private async ask(method: string, path: string): Promise<Answer> {
    try {
      let response = await this.send(method, path);
      const challenge = response.headers.get("www-authenticate") ?? "";
      if (response.status === 401 && this.authorization === undefined) {
        this.authorization = await this.authorizationFor(challenge);
        if (this.authorization !== undefined) response = await this.send(method, path);
      }
      const { status, statusText, headers } = response;
      const location = headers.get("location") ?? undefined;
      const isAirPlay = /^AirTunes\b/.test(headers.get("server") ?? "");
      return { status, reason: `${status} ${statusText}`.trim(), location, isAirPlay };
    } catch (error) {
      return { status: 0, reason: requestErrorText(error) };
    }
  }

  private send(method: string, path: string): Promise<Response> {
    const { host } = this.repository;
    const scheme = this.isInsecure ? "http" : "https";
    const registry = new URL(`${scheme}://${host === "docker.io" ? "registry-1.docker.io" : host}`);
    const address = new URL(path, registry);
    const headers = new Headers({ accept: manifestTypes });
    // An upload may continue on another server, which must not get this login.
    if (this.authorization !== undefined && address.origin === registry.origin) {
      headers.set("authorization", this.authorization);
    }
    return fetch(address, { method, headers, signal: AbortSignal.timeout(15_000) });
  }

  private async authorizationFor(challenge: string): Promise<string | undefined> {
    const basic = this.credentials && basicLogin(this.credentials);
    if (!/^bearer /i.test(challenge)) return basic;
    const address = tokenServer(challenge, this.isInsecure);
    address.searchParams.set("scope", `repository:${this.repository.path}:${this.actions}`);
    const headers = new Headers(basic === undefined ? {} : { authorization: basic });
    const response = await fetch(address, { headers, signal: AbortSignal.timeout(15_000) });
    if (!response.ok) return undefined;
    const answer = (await jsonOf(response)) as JsonObject;
    return `Bearer ${textAt(answer, "token") ?? textAt(answer, "access_token") ?? ""}`;
  }
}

function basicLogin({ username, password }: Credentials): string {
  return `Basic ${Buffer.from(`${username}:${password}`).toString("base64")}`;
}

/** The address at which a registry gives tokens. It needs TLS if the registry has it. */
export function tokenServer(challenge: string, isInsecure: boolean): URL {
  const field = (name: string): string =>
    new RegExp(`\\b${name}="([^"]*)"`).exec(challenge)?.[1] ?? "";
  const address = new URL(field("realm"));
  if (address.protocol !== "https:" && !isInsecure) {
    throw new Error(`it asks for the login at ${address.origin}, without TLS`);
  }
  address.searchParams.set("service", field("service"));
  return address;
}

// An image, or an index of several, in Docker's format or OCI's.
const manifestTypes = [
  "application/vnd.oci.image.index.v1+json",
  "application/vnd.oci.image.manifest.v1+json",
  "application/vnd.docker.distribution.manifest.list.v2+json",
  "application/vnd.docker.distribution.manifest.v2+json",
].join(", ");
