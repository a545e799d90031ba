/** A login to FireEdge's API, without a browser. Each method takes an origin, such as "http://10.0.0.1:2616". */
export class SunstoneSession {
  private constructor(readonly headers: Readonly<Record<string, string>>) {}

  /** Logs in, with a 2FA code if one is given. Throws if FireEdge issues no JWT. */
  static async logIn(
    origin: string,
    user: string,
    password: string,
    code = "",
  ): Promise<SunstoneSession> {
    const response = await fetch(`${origin}/fireedge/api/auth`, {
      method: "POST",
      headers: { "content-type": "application/json", connection: "close" },
      body: JSON.stringify({ user, token: password, tfatoken: code, token2fa: code }),
    });
    // OpenNebula 7.0 returns the JWT in the body, and later versions in a cookie.
    const cookie = response.headers.get("set-cookie")?.split(";")[0] ?? "";
    const body = await response.text();
    const jwt = /eyJ[\w-]+\.[\w-]+\.[\w-]+/.exec(cookie + body)?.[0];
    if (jwt === undefined) {
      throw new Error(`${user} failed to log in with HTTP ${response.status}: ${body}`);
    }
    return new SunstoneSession({ cookie, authorization: `Bearer ${jwt}`, connection: "close" });
  }

  /** Returns the HTTP status of a call: 200 if logged in, 401 if not, and 5xx while oned is unavailable. */
  check(origin: string, path = "user/info"): Promise<number> {
    return this.send("GET", `${origin}/fireedge/api/${path}`);
  }

  /** Logs out but keeps the JWT, and returns the HTTP status. Needs OpenNebula 7.2 or later. */
  logOut(origin: string): Promise<number> {
    return this.send("POST", `${origin}/fireedge/api/auth/logout`);
  }

  private async send(method: string, url: string): Promise<number> {
    const response = await fetch(url, { method, headers: this.headers });
    await response.arrayBuffer();
    return response.status;
  }
}
