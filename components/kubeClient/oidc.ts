import { readFileSync } from "node:fs";
import { text } from "node:stream/consumers";
import { CodedError, getErrorMessage, isObject, type Json, tryParseJson } from "../util";
import { type Authenticator, type Credential, formatBasicAuth, readPem } from "./credentials";
import type { OidcConfig } from "./kubeconfig";
import { saveKubeconfig } from "./saveKubeconfig";
import { pickStrings } from "./stringFields";
import { createTransport, sendRequest } from "./transport";

/** The `oidc` auth provider of a kubeconfig, which refreshes its ID token when that expires. */
export class OidcProvider implements Authenticator {
  private refreshing: Promise<void> | undefined;

  /** @param files Kubeconfig files that may hold the tokens. */
  constructor(
    private config: OidcConfig,
    private readonly files: readonly string[],
    private readonly env: NodeJS.ProcessEnv,
  ) {}

  async getCredential(): Promise<Credential> {
    if (isExpired(this.get("id-token"))) {
      await (this.refreshing ??= this.refresh().finally(() => (this.refreshing = undefined)));
    }
    return { authorization: `Bearer ${this.get("id-token")}` };
  }

  private get(key: keyof OidcConfig): string {
    return this.config[key] ?? "";
  }

  private async refresh(): Promise<void> {
    const tokens = await this.requestTokens().catch((error: unknown) => {
      const message = `The kubeconfig's OIDC token has expired and can't be refreshed (${getErrorMessage(error)}). Log in again.`;
      throw new CodedError("OidcRefreshFailed", message, { cause: error });
    });
    // Save the new tokens as client-go does: an issuer that rotates refresh tokens has just revoked the old one.
    for (const file of this.files) {
      const content = readFileSync(file, "utf8");
      if (!content.includes(this.get("refresh-token"))) continue;
      const updated = (["id-token", "refresh-token"] as const)
        .filter((key) => this.get(key) !== "")
        .reduce((result, key) => result.replaceAll(this.get(key), () => tokens[key]), content);
      saveKubeconfig(file, updated);
    }
    this.config = { ...this.config, ...tokens };
  }

  private async requestTokens(): Promise<Record<"id-token" | "refresh-token", string>> {
    const refreshToken = this.get("refresh-token");
    if (refreshToken === "") throw new Error("there is no refresh-token");
    const issuer = this.get("idp-issuer-url").replace(/\/$/, "");
    const discovery = await this.fetchJson(`${issuer}/.well-known/openid-configuration`);
    const { token_endpoint: endpoint = "" } = pickStrings(discovery, ["token_endpoint"]);
    const grant = { grant_type: "refresh_token", refresh_token: refreshToken };
    const [id, secret] = [this.get("client-id"), this.get("client-secret")];
    const login = formatBasicAuth(encodeURIComponent(id), encodeURIComponent(secret));
    // Issuers expect the client's credentials either in a header or in the form.
    const response = await this.fetchJson(endpoint, grant, login).catch(() =>
      this.fetchJson(endpoint, {
        ...grant,
        client_id: id,
        ...(secret && { client_secret: secret }),
      }),
    );
    const tokens = pickStrings(response, ["id_token", "refresh_token"]);
    if (tokens.id_token === undefined) throw new Error("the issuer returned no ID token");
    return { "id-token": tokens.id_token, "refresh-token": tokens.refresh_token ?? refreshToken };
  }

  private async fetchJson(
    address: string,
    form?: Record<string, string>,
    authorization?: string,
  ): Promise<Json | undefined> {
    const url = new URL(address);
    // This includes the discovery document, which decides where the refresh token goes.
    if (url.protocol !== "https:") {
      throw new Error(`${url.origin} is unencrypted, and the issuer must use https URLs`);
    }
    const ca = readPem(this.config, "idp-certificate-authority");
    const options = {
      ...(await createTransport(url, { ca }, this.env)),
      method: form ? "POST" : "GET",
      headers: {
        ...(form && { "content-type": "application/x-www-form-urlencoded" }),
        ...(authorization && { authorization }),
      },
      signal: AbortSignal.timeout(30_000),
    };
    const response = await sendRequest(url, options, form && new URLSearchParams(form).toString());
    const body = tryParseJson(await text(response));
    if (response.statusCode === 200) return body;
    throw new Error(`${url.host} responded with HTTP ${response.statusCode}`);
  }
}

/** Returns true unless a JWT is valid for another 10 seconds. */
function isExpired(token: string): boolean {
  const claims = tryParseJson(Buffer.from(token.split(".")[1] ?? "", "base64url").toString());
  const expiresAt = isObject(claims) ? Number(claims["exp"] ?? 0) : 0;
  return expiresAt * 1000 < Date.now() + 10_000;
}
