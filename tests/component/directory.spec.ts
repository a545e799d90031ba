import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import type { LdapTestResult } from "../../cli/lib/preflight/network/ldap";
import {
  type LdapDirectory,
  resolveLdapDirectory,
  buildLdapServerEntry,
} from "../../components/login/ldap";
import { Problems } from "../../components/validation";
import { DirectoryServer } from "../support/directoryServer";
import { projectFolder } from "../support/projectFiles";
import { scratchForEach } from "../support/scratch";
import { valueOf } from "../support/settle";
import { skipWithout } from "../support/skip";

describe("a login to OpenLDAP", () => {
  skipWithout("slapd", "openssl", "ruby");
  const folder = scratchForEach();

  /** The file of OpenNebula's driver, as the pod has it. */
  async function driverFile(
    directories: readonly LdapDirectory[],
    caFile: string,
  ): Promise<string> {
    const entries = directories.map(async (directory, place) => {
      const settings = resolveLdapDirectory(new Problems(), `ldap[${place}]`, directory, false);
      const trusted = directory.caCertificate === undefined ? undefined : caFile;
      const json = await valueOf(buildLdapServerEntry(settings, directory.hosts[0] ?? "", trusted));
      // Between braces, YAML takes no symbol of Ruby that begins with a colon.
      return `server ${place}: ${json.replaceAll(/":(\w+)"(:?)/g, "!ruby/symbol $1$2 ")}\n`;
    });
    const order = directories.map((_, place) => `server ${place}`);
    return `${(await Promise.all(entries)).join("")}:order: ${JSON.stringify(order)}\n`;
  }

  it("works with our settings, and `doctor` finds each mistake", async () => {
    const server = new DirectoryServer(folder);
    await server.start();
    try {
      const { port, user, password, base } = server;
      const caCertificate = readFileSync(server.authority, "utf8");
      const right = { hosts: ["localhost"], port, user, password, base, caCertificate };
      const file = await driverFile(
        [
          right,
          { ...right, password: "wrong" },
          { ...right, base: "dc=other" },
          { ...right, caCertificate: undefined },
          { ...right, hosts: ["127.0.0.1"] },
          { ...right, port: 1 },
        ],
        server.authority,
      );
      const script = readFileSync(
        join(projectFolder, "docker/library/doctor/login.rb"),
        "utf8",
      ).replace("/etc/one/auth/ldap_auth.conf", folder.write("ldap_auth.conf", file));
      const packaged = script.replace(
        /'[^']*\/etc\/auth\/ldap_auth.conf'/,
        `'${folder.write("none", "")}'`,
      );
      const lines = execFileSync("ruby", ["-e", packaged], { encoding: "utf8" }).trim().split("\n");
      const found = lines.map((line) => (JSON.parse(line) as LdapTestResult).failed);
      const wanted = [undefined, "login", "base", "certificate", "certificate", "connection"];
      expect(found, lines.join("\n")).to.deep.equal(wanted);
    } finally {
      await server.stop();
    }
  });
});
