import { expect } from "chai";
import { usePod } from "../../image/support/suiteHooks";

const checksumAllFiles = "cd /pod/etc && find . /pod/remotes -type f | sort | xargs sha256sum";

const tproxy = [
  { service_port: 5030, remote_addr: "gate.example.net", remote_port: 5030, networks: [] },
  { service_port: 2633, remote_addr: "192.0.2.1", remote_port: 2633, networks: ["ks", "12"] },
];
const environment = {
  OPENNEBULA_HOSTNAME: "one.example.net",
  OPENNEBULA_ONEGATE_ENDPOINT: "http://169.254.16.9:5030",
  OPENNEBULA_MONITOR_PORT: "30124",
  OPENNEBULA_DB_BACKEND: "mysql",
  OPENNEBULA_DB_HOST: "db.example.net",
  OPENNEBULA_DB_PORT: "3307",
  OPENNEBULA_DB_NAME: "one",
};

describe("entrypoint command prepare", () => {
  const pod = usePod();

  before(async () => {
    await pod.declareAddresses({ monitorAddress: "monitor.example.net", tproxy });
    await pod.write("database/username", "nebula");
    await pod.write("database/password", "pass-word\n");
    await pod.write(
      "settings/settings",
      '# mine\n\n/etc/one/oned.conf set HOSTNAME "\\"mine.example.net\\""\n' +
        "/etc/one/oned.conf set LOG/DEBUG_LEVEL 5\n" +
        '/etc/one/auth/ldap_auth.conf set "server 1/:host" "ldap.example.net"',
    );
    await pod.write("secret-settings/settings", '/etc/one/oned.conf set PORT "2644"');
    await pod.asRoot("mkdir -p /pod/own-remotes/hooks/ft");
    await pod.write("own-remotes/hooks/ft/fence_host.sh", "#!/bin/bash\nexit 0 # mine\n");
    await pod.complete("prepare", environment);
  });

  it("gives precedence to the user's settings, secret settings and remotes", async () => {
    const oned = await pod.read("etc/oned.conf");
    expect(oned).to.match(/^HOSTNAME\s*=\s*"mine\.example\.net"$/m);
    expect(oned).to.match(/^\s*DEBUG_LEVEL\s*=\s*5/m);
    expect(oned).to.match(/^PORT\s*=\s*2644/m);
    expect(await pod.read("etc/auth/ldap_auth.conf")).to.match(
      /^server 1:\n(.*\n)*? +:host: ldap\.example\.net$/m,
    );
    expect(await pod.read("remotes/hooks/ft/fence_host.sh")).to.contain("# mine");
  });

  it("configures listen addresses, logging, the endpoints for hypervisors, and the database", async () => {
    const oned = (await pod.read("etc/oned.conf")).replaceAll(/\s+/g, " ");
    for (const line of [
      'SYSTEM = "std"',
      'ONEGATE_ENDPOINT = "http://169.254.16.9:5030"',
      'BACKEND = "mysql"',
      'SERVER = "db.example.net"',
      "PORT = 3307",
      'DB_NAME = "one"',
      'USER = "nebula"',
      'PASSWD = "pass-word"',
      'VM_RESTRICTED_ATTR = "RECOVERY"',
      'ENCRYPTED_ATTR = "RESTIC_S3_SECRET_ACCESS_KEY"',
    ]) {
      expect(oned).to.contain(line);
    }
    expect(await pod.read("etc/oneflow-server.conf")).to.match(/^:host: 127\.0\.0\.1$/m);
    const monitord = await pod.read("etc/monitord.conf");
    expect(monitord).to.match(/^\s*MONITOR_ADDRESS\s+=\s+"monitor\.example\.net"/m);
    expect(monitord).to.match(/^\s*PORT\s+=\s+30124/m);
    const network = await pod.read("remotes/etc/vnm/OpenNebulaNetwork.conf");
    expect(network.slice(network.indexOf("\n:tproxy:")).replaceAll(/ +/g, " ")).to.contain(
      "- :service_port: 5030\n :remote_addr: gate.example.net\n :remote_port: 5030\n-",
    );
  });

  it("writes identical files on every start, and changes none if onecfg rejects a setting", async () => {
    const first = await pod.asRoot(checksumAllFiles);
    await pod.complete("prepare", environment);
    expect(await pod.asRoot(checksumAllFiles)).to.equal(first);
    await pod.write("settings/settings", '/etc/one/oned.conf rm "NO SUCH/KEY"\n');
    const output = await pod.expectFailure("prepare", environment);
    expect(output).to.contain("Modifications not saved");
    expect(output).to.contain('settings, line 1 (/etc/one/oned.conf rm "NO SUCH/KEY"): onecfg');
    expect(await pod.asRoot(checksumAllFiles)).to.equal(first);
  });
});

describe("entrypoint command prepare under an arbitrary UID", () => {
  const pod = usePod();

  it("names the required UID, and leaves the volume usable", async () => {
    const user = ["--user", "1000650000:0", "--group-add", "9869"];
    const { code, stderr } = await pod.run("prepare", {}, ...user);
    expect(code).to.equal(1);
    expect(stderr).to.contain("UID 1000650000").and.contain("9869");
    expect(await pod.asRoot("find /pod/data -uid 1000650000")).to.equal("");
    await pod.complete("prepare");
  });
});
