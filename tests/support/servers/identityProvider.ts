import { readFileSync } from "node:fs";
import { runForOutput } from "../util/runCommand";
import { createTempDir, TempDir } from "../util/tempDir";
import { findFreeLoopbackAddress } from "./fakeHttpServer";
import { ServerProcesses } from "./serverProcesses";

const installation = "/usr/share/simplesamlphp";

/** Debian's SimpleSAMLphp as a SAML identity provider on the loopback interface. */
export class IdentityProvider {
  readonly issuer = "https://id.example.net/idp";
  /** The password of every user. */
  readonly password = "secret-at-the-provider";
  /** The signing certificate. */
  certificate = "";
  /** The URL that starts a login for the service provider. */
  signInUrl = "";
  private readonly directory = new TempDir(createTempDir());
  private readonly programs = new ServerProcesses();

  /** Starts the provider for one service provider. `groups` maps each user to their groups. */
  async start(
    entityId: string,
    acsUrl: string,
    groups: Readonly<Record<string, readonly string[]>>,
  ): Promise<void> {
    const { path } = this.directory;
    const address = await findFreeLoopbackAddress();
    const request = "req -x509 -newkey rsa:2048 -nodes -subj /CN=idp -keyout key -out certificate";
    await runForOutput("openssl", request.split(" "), { cwd: path });
    this.certificate = readFileSync(this.directory.resolve("certificate"), "utf8");
    this.signInUrl = `http://${address}/saml2/idp/SSOService.php?spentityid=${entityId}`;

    this.writePhp("config", "config", {
      baseurlpath: `http://${address}/`,
      ...Object.fromEntries(["certdir", "tempdir", "metadatadir"].map((key) => [key, path])),
      secretsalt: "only-for-tests",
      timezone: "UTC",
      "logging.handler": "errorlog",
      "enable.saml20-idp": true,
      "module.enable": { exampleauth: true },
      "session.phpsession.savepath": path,
    });
    const users = Object.entries(groups).map(
      ([uid, member]) => [`${uid}:${this.password}`, { uid, member }] as const,
    );
    this.writePhp("authsources", "config", {
      users: { 0: "exampleauth:UserPass", ...Object.fromEntries(users) },
    });
    this.writePhp("saml20-idp-hosted", "metadata", {
      [this.issuer]: {
        host: "__DEFAULT__",
        privatekey: "key",
        certificate: "certificate",
        auth: "users",
      },
    });
    this.writePhp("saml20-sp-remote", "metadata", {
      [entityId]: {
        AssertionConsumerService: acsUrl,
        NameIDFormat: "urn:oasis:names:tc:SAML:1.1:nameid-format:unspecified",
        "simplesaml.nameidattribute": "uid",
      },
    });

    const isReady = async () => (await fetch(this.signInUrl, { redirect: "manual" })).status < 400;
    const env = { ...process.env, SIMPLESAMLPHP_CONFIG_DIR: path };
    await this.programs.start("php", ["-S", address, "-t", `${installation}/www`], isReady, env);
  }

  stop(): Promise<void> {
    return this.programs.stop();
  }

  private writePhp(file: string, variable: string, value: object): void {
    const json = this.directory.write(`${file}.json`, JSON.stringify(value));
    const text = `<?php $${variable} = json_decode(file_get_contents("${json}"), true);`;
    this.directory.write(`${file}.php`, text);
  }
}
