import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { jsonStringify } from "@pulumi/pulumi";
import { expect } from "chai";
import type { LdapTestResult } from "../../../../cli/lib/preflight/network/ldap";
import {
  type LdapDirectory,
  resolveLdapDirectory,
  buildLdapServerEntry,
} from "../../../../components/login/ldap";
import { Problems } from "../../../../components/validation";
import { useTools } from "../../../support/mocha/tools";
import { projectRoot } from "../../../support/projectFiles";
import { resolveOutput } from "../../../support/pulumi/sdkInternals";
import { findFreeLoopbackAddress } from "../../../support/servers/fakeHttpServer";
import { LdapServer } from "../../../support/servers/ldapServer";
import { useTempDir } from "../../../support/util/tempDir";

describe("LDAP authentication against OpenLDAP", () => {
  useTools("slapd", "openssl", "bash", "gem:net/ldap", "slapadd");
  const scratch = useTempDir();

  /** Renders ldap_auth.conf as the pod would have it. */
  async function renderDriverConfig(
    directories: readonly LdapDirectory[],
    caFile: string,
  ): Promise<string> {
    const entries = directories.map(async (directory, index) => {
      const settings = resolveLdapDirectory(new Problems(), `ldap[${index}]`, directory, false);
      const trustedCaFile = directory.caCertificate === undefined ? undefined : caFile;
      const json = await resolveOutput(
        jsonStringify(buildLdapServerEntry(settings, directory.hosts[0] ?? "", trustedCaFile)),
      );
      // A YAML flow mapping can't contain a Ruby symbol in its `:name` form.
      return `server ${index}: ${json.replaceAll(/":(\w+)"(:?)/g, "!ruby/symbol $1$2 ")}\n`;
    });
    const order = directories.map((_, index) => `server ${index}`);
    return `${(await Promise.all(entries)).join("")}:order: ${JSON.stringify(order)}\n`;
  }

  it("works with the generated configuration, and `doctor` diagnoses each misconfiguration", async () => {
    const server = new LdapServer(scratch);
    await server.start();
    try {
      const { port, user, password, base } = server;
      const caCertificate = readFileSync(server.caFile, "utf8");
      const valid = { hosts: ["localhost"], port, user, password, base, caCertificate };
      const file = await renderDriverConfig(
        [
          valid,
          { ...valid, password: "wrong" },
          { ...valid, base: "dc=other" },
          { ...valid, caCertificate: undefined },
          { ...valid, hosts: ["127.0.0.1"] },
          { ...valid, port: Number((await findFreeLoopbackAddress()).split(":")[1]) },
        ],
        server.caFile,
      );
      const script = readFileSync(
        join(projectRoot, "docker/library/doctor/login.rb"),
        "utf8",
      ).replace("/etc/one/auth/ldap_auth.conf", scratch.write("ldap_auth.conf", file));
      const packaged = script.replace(
        /'[^']*\/etc\/auth\/ldap_auth.conf'/,
        `'${scratch.write("none", "")}'`,
      );
      const lines = execFileSync("ruby", ["-e", packaged], { encoding: "utf8" }).trim().split("\n");
      const failedSteps = lines.map((line) => (JSON.parse(line) as LdapTestResult).failed);
      const expected = [undefined, "login", "base", "certificate", "certificate", "connection"];
      expect(failedSteps, lines.join("\n")).to.deep.equal(expected);
    } finally {
      await server.stop();
    }
  });
});
