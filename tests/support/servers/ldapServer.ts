import { execFileSync } from "node:child_process";
import { isPortOpen } from "../cluster/connectivity";
import type { TempDir } from "../util/tempDir";
import { TestCa } from "../util/testCa";
import { findFreeLoopbackAddress } from "./fakeHttpServer";
import { ServerProcesses } from "./serverProcesses";

const base = "dc=example,dc=net";

const entries = `dn: ${base}
objectClass: dcObject
objectClass: organization
o: example
dc: example
`;

/** OpenLDAP on the loopback interface, with a certificate for localhost. */
export class LdapServer {
  readonly base = base;
  readonly user = `cn=admin,${base}`;
  readonly password = "secret-of-tests";
  /** Path of the CA certificate. */
  caFile = "";
  port = 0;
  private readonly programs = new ServerProcesses();

  constructor(private readonly directory: TempDir) {}

  async start(): Promise<void> {
    const files = await new TestCa().issue(["localhost"]);
    const writeFile = (name: keyof typeof files): string => this.directory.write(name, files[name]);
    this.caFile = writeFile("ca.crt");
    const lines = [
      "include /etc/ldap/schema/core.schema",
      ...["modulepath /usr/lib/ldap", "moduleload back_mdb"],
      ...[
        `TLSCertificateFile ${writeFile("tls.crt")}`,
        `TLSCertificateKeyFile ${writeFile("tls.key")}`,
      ],
      ...["database mdb", `suffix "${base}"`, `directory ${this.directory.path}`],
      ...[`rootdn "${this.user}"`, `rootpw ${this.password}`],
    ];
    const settings = ["-f", this.directory.write("slapd.conf", `${lines.join("\n")}\n`)];
    execFileSync("slapadd", settings, { input: entries });
    this.port = Number((await findFreeLoopbackAddress()).split(":")[1]);
    const args = ["-d", "0", ...settings, "-h", `ldaps://127.0.0.1:${this.port}`];
    await this.programs.start("slapd", args, () => isPortOpen("127.0.0.1", this.port));
  }

  stop(): Promise<void> {
    return this.programs.stop();
  }
}
