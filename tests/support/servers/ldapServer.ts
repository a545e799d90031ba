import { execFileSync } from "node:child_process";
import { isPortOpen } from "../cluster/connectivity";
import type { TempDir } from "../util/tempDir";
import { TestCa } from "../util/testCa";
import { findFreeLoopbackAddress } from "./fakeHttpServer";
import { ServerProcesses } from "./serverProcesses";

const base = "dc=example,dc=net";

const root = `dn: ${base}
objectClass: dcObject
objectClass: organization
o: example
dc: example
`;

/** OpenLDAP with a certificate for its host name or address, by default localhost. */
export class LdapServer {
  readonly base = base;
  readonly user = `cn=admin,${base}`;
  readonly password = "secret-of-tests";
  /** Path of the CA certificate. */
  caFile = "";
  port = 0;
  private readonly programs = new ServerProcesses();

  constructor(
    private readonly directory: TempDir,
    private readonly host = "localhost",
  ) {}

  /** Starts the server with these entries in LDIF. */
  async start(entries = ""): Promise<void> {
    const files = await new TestCa().issue([this.host]);
    const writeFile = (name: keyof typeof files): string => this.directory.write(name, files[name]);
    this.caFile = writeFile("ca.crt");
    const lines = [
      ...["core", "cosine"].map((name) => `include /etc/ldap/schema/${name}.schema`),
      ...["modulepath /usr/lib/ldap", "moduleload back_mdb"],
      ...[
        `TLSCertificateFile ${writeFile("tls.crt")}`,
        `TLSCertificateKeyFile ${writeFile("tls.key")}`,
      ],
      ...["database mdb", `suffix "${base}"`, `directory ${this.directory.path}`],
      ...[`rootdn "${this.user}"`, `rootpw ${this.password}`],
    ];
    const settings = ["-f", this.directory.write("slapd.conf", `${lines.join("\n")}\n`)];
    execFileSync("slapadd", settings, { input: `${root}\n${entries}` });
    this.port = Number((await findFreeLoopbackAddress()).split(":")[1]);
    const args = ["-d", "0", ...settings, "-h", `ldaps://${this.host}:${this.port}`];
    await this.programs.start("slapd", args, () => isPortOpen(this.host, this.port));
  }

  stop(): Promise<void> {
    return this.programs.stop();
  }
}
