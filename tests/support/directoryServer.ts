import { execFileSync } from "node:child_process";
import { Authority } from "./authority";
import { freeAddress } from "./listen";
import { Programs } from "./programs";
import { answers } from "./reachability";
import type { Scratch } from "./scratch";

const base = "dc=example,dc=net";

const entries = `dn: ${base}
objectClass: dcObject
objectClass: organization
o: example
dc: example
`;

/** OpenLDAP on the loopback interface, with a certificate for localhost. */
export class DirectoryServer {
  readonly base = base;
  readonly user = `cn=admin,${base}`;
  readonly password = "secret-of-tests";
  /** Path of the CA certificate. */
  authority = "";
  port = 0;
  private readonly programs = new Programs();

  constructor(private readonly folder: Scratch) {}

  async start(): Promise<void> {
    const files = await new Authority().issue(["localhost"]);
    const writeFile = (name: keyof typeof files): string => this.folder.write(name, files[name]);
    this.authority = writeFile("ca.crt");
    const lines = [
      "include /etc/ldap/schema/core.schema",
      ...["modulepath /usr/lib/ldap", "moduleload back_mdb"],
      ...[
        `TLSCertificateFile ${writeFile("tls.crt")}`,
        `TLSCertificateKeyFile ${writeFile("tls.key")}`,
      ],
      ...["database mdb", `suffix "${base}"`, `directory ${this.folder.path}`],
      ...[`rootdn "${this.user}"`, `rootpw ${this.password}`],
    ];
    const settings = ["-f", this.folder.write("slapd.conf", `${lines.join("\n")}\n`)];
    execFileSync("slapadd", settings, { input: entries });
    this.port = Number((await freeAddress()).split(":")[1]);
    const args = ["-d", "0", ...settings, "-h", `ldaps://127.0.0.1:${this.port}`];
    await this.programs.start("slapd", args, () => answers("127.0.0.1", this.port));
  }

  stop(): Promise<void> {
    return this.programs.stop();
  }
}
