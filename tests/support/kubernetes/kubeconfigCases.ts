import { readFileSync } from "node:fs";
import { delimiter } from "node:path";
import { expect } from "chai";
import { dump } from "js-yaml";
import { useTools } from "../mocha/tools";
import { useTempDir } from "../util/tempDir";
import {
  expiredJwt,
  KubeconfigServers,
  type Observation,
  proxiedHost,
  validJwt,
} from "./kubeconfigServers";

/** Changes to a kubeconfig that trusts the root CA and has the token "t". */
interface Setup {
  readonly cluster?: object;
  readonly user?: object;
  /** Turns the kubeconfig into the contents of the files in KUBECONFIG. */
  readonly save?: (config: Record<string, unknown>) => (string | Buffer)[];
  /** Files beside the kubeconfig. */
  readonly files?: Readonly<Record<string, string>>;
  readonly env?: NodeJS.ProcessEnv;
  /** A string that the kubeconfig must contain afterwards. */
  readonly saves?: string;
}

/** `expected` is what the server sees, or undefined if the client must not send a request. */
type Case = readonly [title: string, setup: () => Setup, expected: Observation | undefined];

const servers = new KubeconfigServers();
const encode = (...files: string[]): string => btoa(servers.pem(...files));
const url = (name: string, host?: string): string => `https://${servers.address(name, host)}`;
const trust = (bundle: string): Setup => ({
  cluster: { "certificate-authority-data": btoa(bundle) },
});
const noCa = { "certificate-authority-data": "" };
const token = { authorization: "Bearer t" };
const clientChain = ["client.crt", "intermediate.crt"];
const invalidPem = "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n";

const certificates: readonly Case[] = [
  ["a root CA", () => ({}), token],
  ["an intermediate CA", () => trust(servers.pem("intermediate.crt")), token],
  ["the server's certificate as the CA", () => trust(servers.pem("server.crt")), token],
  ["a bundle of CAs", () => trust(servers.pem("stranger.crt", "root.crt")), token],
  [
    "a bundle with comments, a key and an invalid certificate",
    () => trust(`# CAs\n${invalidPem}${servers.pem("stranger.key", "root.crt")}`),
    token,
  ],
  ["a CA with CRLF", () => trust(servers.pem("root.crt").replaceAll("\n", "\r\n")), token],
  ["another CA", () => trust(servers.pem("stranger.crt")), undefined],
  ["a CA that isn't PEM", () => trust("text"), undefined],
  ["no CA", () => ({ cluster: noCa }), undefined],
  [
    "a CA of the operating system",
    () => ({
      cluster: noCa,
      files: { ca: servers.pem("root.crt") },
      env: { SSL_CERT_FILE: "@/ca" },
    }),
    token,
  ],
  [
    "a CA file beside the kubeconfig",
    () => ({
      cluster: { ...noCa, "certificate-authority": "ca" },
      files: { ca: servers.pem("root.crt") },
    }),
    token,
  ],
  [
    "a self-signed certificate with a 1024-bit key",
    () => ({ cluster: { server: url("weak"), "certificate-authority-data": encode("weak.crt") } }),
    token,
  ],
  ["a certificate for another name", () => ({ cluster: { server: url("renamed") } }), undefined],
  [
    "tls-server-name",
    () => ({ cluster: { server: url("renamed"), "tls-server-name": "kubernetes" } }),
    { ...token, sni: "kubernetes" },
  ],
  [
    "an IP address as tls-server-name",
    () => ({ cluster: { server: url("renamed"), "tls-server-name": "192.0.2.1" } }),
    token,
  ],
  [
    "insecure-skip-tls-verify: yes",
    () => ({
      cluster: { ...noCa, server: url("renamed"), "insecure-skip-tls-verify": true },
      save: (config) => [dump(config).replace("true", "yes")],
    }),
    token,
  ],
  [
    "a CA together with insecure-skip-tls-verify",
    () => ({ cluster: { "insecure-skip-tls-verify": true } }),
    undefined,
  ],
  [
    "a CA file together with insecure-skip-tls-verify",
    () => ({
      cluster: { ...noCa, "certificate-authority": "ca", "insecure-skip-tls-verify": true },
      files: { ca: servers.pem("root.crt") },
    }),
    undefined,
  ],
];

const viaProxy = (proxy: string, cluster = {}): Setup => ({
  cluster: { server: url("server", proxiedHost), "proxy-url": proxy, ...cluster },
});
const proxied = (proxy: string) => ({
  ...token,
  sni: proxiedHost,
  proxy: `${proxy}@${proxiedHost}`,
});

const addresses: readonly Case[] = [
  [
    "a server with a path",
    () => ({ cluster: { server: `${url("server")}/k8s/clusters/c-1/` } }),
    { ...token, prefix: "/k8s/clusters/c-1" },
  ],
  ["an uppercase scheme", () => ({ cluster: { server: url("server").toUpperCase() } }), token],
  ["a server without a scheme", () => ({ cluster: { server: servers.address("plain") } }), {}],
  ["an HTTP proxy", () => viaProxy(`http://${servers.address("httpProxy")}`), proxied("")],
  [
    "a proxy with a login",
    () => viaProxy(`http://me:p%40ss@${servers.address("httpProxy")}`),
    proxied("me:p@ss"),
  ],
  ["an HTTPS proxy", () => viaProxy(url("httpsProxy")), proxied("")],
  ["a SOCKS proxy", () => viaProxy(`socks5://${servers.address("socksProxy")}`), proxied("socks")],
  [
    "a proxy in front of an IP address",
    () => viaProxy(`http://${servers.address("httpProxy")}`, { server: url("server") }),
    { ...token, proxy: "@127.0.0.1" },
  ],
  [
    "a proxy in front of a server with another CA",
    () =>
      viaProxy(`http://${servers.address("httpProxy")}`, {
        "certificate-authority-data": encode("stranger.crt"),
      }),
    undefined,
  ],
  [
    "a proxy in front of a plain HTTP server",
    () =>
      viaProxy(`http://${servers.address("httpProxy")}`, {
        server: `http://${servers.address("plain", proxiedHost)}`,
      }),
    { prefix: `http://${proxiedHost}` },
  ],
  [
    "HTTPS_PROXY",
    () => ({ ...viaProxy(""), env: { HTTPS_PROXY: servers.address("httpProxy") } }),
    proxied(""),
  ],
  ["HTTPS_PROXY and a loopback server", () => ({ env: { HTTPS_PROXY: url("httpsProxy") } }), token],
];

const apiVersion = "client.authentication.k8s.io/v1beta1";
const printCredential = (status: object): string =>
  `printf %s '${JSON.stringify({ apiVersion, kind: "ExecCredential", status })}'`;
const withPlugin = (script: string, exec = {}, user = {}): Setup => ({
  user: { exec: { apiVersion, command: "./plugin", ...exec }, ...user },
  files: { plugin: `#!/bin/sh\n${script}\n` },
});
const printYaml = `printf 'apiVersion: ${apiVersion}\\nkind: ExecCredential\\nstatus:\\n  token: %s\\n'`;
const withOidc = (config: object): Setup => ({
  user: {
    "auth-provider": {
      name: "oidc",
      config: {
        "idp-issuer-url": `${url("server")}/issuer`,
        "idp-certificate-authority-data": encode("root.crt"),
        "client-id": "cli",
        ...config,
      },
    },
  },
});
const jwt = { authorization: `Bearer ${validJwt}` };

const users: readonly Case[] = [
  [
    "a client certificate with its chain",
    () => ({
      user: {
        "client-certificate-data": encode(...clientChain),
        "client-key-data": encode("client.key"),
      },
    }),
    { client: "client" },
  ],
  [
    "a client certificate and its key in one file, and a token",
    () => ({
      user: { "client-certificate": "me", "client-key": "me", token: "t" },
      files: { me: servers.pem("client.key", ...clientChain) },
    }),
    { ...token, client: "client" },
  ],
  [
    "a token file and a token",
    () => ({ user: { tokenFile: "token", token: "old" }, files: { token: "t\n" } }),
    token,
  ],
  ["a missing token file and a token", () => ({ user: { tokenFile: "no", token: "t" } }), token],
  ["a missing token file", () => ({ user: { tokenFile: "no" } }), undefined],
  [
    "a password",
    () => ({ user: { username: "me", password: "pä:ss" } }),
    { authorization: "Basic bWU6cMOkOnNz" },
  ],
  [
    "impersonation",
    () => ({
      user: {
        token: "t",
        as: "müller",
        "as-uid": "7",
        "as-groups": ["a, b", "c"],
        "as-user-extra": { "acme.test/(x)": ["1", "2"] },
      },
    }),
    {
      ...token,
      "impersonate-user": "müller",
      "impersonate-uid": "7",
      "impersonate-group": "a, b|c",
      "impersonate-extra-acme.test%2f%28x%29": "1|2",
    },
  ],
  ["a plugin with a token", () => withPlugin(printCredential({ token: "t" })), token],
  [
    "a plugin with a certificate",
    () =>
      withPlugin(
        printCredential({
          clientCertificateData: servers.pem(...clientChain),
          clientKeyData: servers.pem("client.key"),
        }),
      ),
    { client: "client" },
  ],
  [
    "a plugin that prints YAML, with arguments and variables",
    () => ({
      ...withPlugin(`${printYaml} "$1/$A/$B"`, {
        args: ["2030-01-01"],
        env: [{ name: "A", value: "a" }],
      }),
      save: (config) => [dump(config).replace("'2030-01-01'", "2030-01-01")],
      env: { A: "overridden", B: "b" },
    }),
    { authorization: "Bearer 2030-01-01/a/b" },
  ],
  [
    "a plugin with null for its arguments and variables",
    () => withPlugin(printCredential({ token: "t" }), { args: null, env: null }),
    token,
  ],
  ["a plugin and a token", () => withPlugin("exit 1", {}, { token: "t" }), token],
  ["a plugin that fails", () => withPlugin("exit 1"), undefined],
  [
    "a plugin and a plain HTTP server",
    () => ({ ...withPlugin("exit 1"), cluster: { server: `http://${servers.address("plain")}` } }),
    {},
  ],
  ["a valid OIDC token", () => withOidc({ "id-token": validJwt }), jwt],
  [
    "an expired OIDC token",
    () => ({
      ...withOidc({ "id-token": expiredJwt, "refresh-token": "first-refresh" }),
      saves: "second-refresh",
    }),
    jwt,
  ],
  [
    "a revoked OIDC refresh token",
    () => withOidc({ "id-token": expiredJwt, "refresh-token": "revoked" }),
    undefined,
  ],
  [
    "the removed gcp auth provider",
    () => ({ user: { "auth-provider": { name: "gcp" } } }),
    undefined,
  ],
];

const saveAs = (save: NonNullable<Setup["save"]>) => (): Setup => ({ save });
const otherUser = [{ name: "me", user: { token: "other" } }];

const formats: readonly Case[] = [
  ["JSON with tabs", saveAs((config) => [JSON.stringify(config, undefined, "\t")]), token],
  ["CRLF and a BOM", saveAs((config) => [`\uFEFF${dump(config).replaceAll("\n", "\r\n")}`]), token],
  ["UTF-16", saveAs((config) => [Buffer.from(`\uFEFF${dump(config)}`, "utf16le")]), token],
  ["a second document", saveAs((config) => [`---\n${dump(config)}---\nusers: [\n`]), token],
  [
    "a comment in Latin-1",
    saveAs((config) => [Buffer.from(`# ü\n${dump(config)}`, "latin1")]),
    undefined,
  ],
  [
    "an unindented flow sequence",
    saveAs(({ users: _, ...rest }) => [`${dump(rest)}users: [\n{name: me, user: {token: t}}\n]\n`]),
    token,
  ],
  [
    "anchors and a merge key",
    saveAs(({ users: _, ...rest }) => [
      `${dump(rest)}x: &base {token: t}\nusers:\n- name: me\n  user:\n    <<: *base\n`,
    ]),
    token,
  ],
  [
    "several files, of which the first wins",
    saveAs(({ users: first, ...rest }) => [
      "",
      dump({ users: first }),
      dump({ ...rest, users: otherUser }),
    ]),
    token,
  ],
];

/** Requests /version with the kubeconfig that `env` selects. It may reject. */
export type RequestVersion = (cwd: string, env: NodeJS.ProcessEnv) => Promise<unknown>;

/** Defines the tests of how a client reads kubeconfigs. Our client and kubectl must both pass them. */
export function describeKubeconfigs(requestVersion: RequestVersion): void {
  const scratch = useTempDir();
  useTools("bash", "openssl");
  before(() => servers.start());
  after(() => {
    servers.stop();
  });

  for (const [title, getSetup, expected] of [...certificates, ...addresses, ...users, ...formats]) {
    it(`${expected === undefined ? "rejects" : "connects with"} ${title}`, async () => {
      const { save = (config) => [dump(config)], files = {}, env = {}, ...setup } = getSetup();
      for (const [name, text] of Object.entries(files)) scratch.write(`kube/${name}`, text, 0o755);
      const paths = save(buildConfig(setup)).map((text, i) =>
        scratch.write(`kube/config${i}`, text),
      );
      const variables = Object.entries(env).map(
        ([name, value]) => [name, value?.replace(/^@/, scratch.resolve("kube"))] as const,
      );
      // KUBERNETES_MASTER keeps kubectl from falling back to localhost:8080.
      const KUBERNETES_MASTER = `http://${servers.address("plain")}`;
      const common = { PATH: process.env["PATH"], HOME: scratch.path, KUBERNETES_MASTER };
      const all = {
        ...common,
        ...Object.fromEntries(variables),
        KUBECONFIG: paths.join(delimiter),
      };
      const outcome = await requestVersion(scratch.path, all).then(() => "no error", String);
      expect(servers.takeObservation(), outcome).to.deep.equal(expected);
      if (setup.saves) expect(readFileSync(paths[0] ?? "", "utf8")).to.contain(setup.saves);
    });
  }
}

function buildConfig({ cluster, user = { token: "t" } }: Setup): Record<string, unknown> {
  const defaults = { server: url("server"), "certificate-authority-data": encode("root.crt") };
  return {
    "current-context": "work",
    contexts: [{ name: "work", context: { cluster: "work", user: "me" } }],
    clusters: [{ name: "work", cluster: { ...defaults, ...cluster } }],
    users: [{ name: "me", user }],
  };
}
