import { expect } from "chai";
import { warnAboutUnknownSettings } from "../../../../components/configuration/settings";

const oned = "/etc/one/oned.conf";
const [flow, gate] = ["/etc/one/oneflow-server.conf", "/etc/one/onegate-server.conf"];
const fireedge = "/etc/one/fireedge-server.conf";

/** Returns the warning about a setting, or "" if there is none. */
function getWarning(version: string, file: string, path = "A"): string {
  const setting = {
    file,
    path,
    value: "1",
    action: "set",
    secret: false,
    input: "settings[0]",
  } as const;
  return warnAboutUnknownSettings(version, [setting], {
    services: { oneks: { enabled: true } },
  }).join();
}

describe("warnings about unknown settings", () => {
  it("accept a packaged file, and any file of an unknown version", () => {
    for (const [version, file] of [
      ["7.0", oned],
      ["7.4.0", "/etc/one/auth/ldap_auth.conf"],
      ["7.2", "/etc/one/auth/saml_auth.conf"],
      ["7.4", "/etc/one/schedulers/rank.conf"],
      ["7.4", "/etc/one/oneks-server.conf"],
      ["7.4", "/etc/one/cli/onevm.yaml"],
      ["7.4", "/etc/one/fireedge/sunstone/views/admin/vm-tab.yaml"],
      ["7.4", "/var/lib/one/remotes/etc/vmm/kvm/kvmrc"],
      ["7.4", "/var/lib/one/remotes/etc/vmm/lxc/profiles/mine"],
      ["7.6", "/var/lib/one/remotes/etc/tm/san/backup.conf"],
      ["7.7", "/etc/one/sched.conf"],
      ["7.10", "/etc/one/anything.conf"],
      ["8.0", "/etc/one/anything.conf"],
    ] as const) {
      expect(getWarning(version, file), `${version} ${file}`).not.to.contain("settings[0].file");
    }
    expect(getWarning("7.8", oned)).to.equal("");
  });

  it("report a misnamed file and a file of another version", () => {
    const names = ["sched.conf", "sunstone-server.conf", "Oned.conf", "oned", "ldap_auth.conf"];
    const files = [...names, "onegate.conf", "monitord", "oneform-server.conf"].map(
      (name) => `/etc/one/${name}`,
    );
    const remotes = ["vnm/opennebulanetwork.conf", "kvmrc"].map(
      (name) => `/var/lib/one/remotes/etc/${name}`,
    );
    for (const [version, file] of [
      ...[...files, ...remotes].map((path) => ["7.4", path] as const),
      ["7.0.1", "/etc/one/auth/saml_auth.conf"] as const,
    ]) {
      expect(getWarning(version, file), file).to.match(
        /^settings\[0\]\.file: "\S+" is not a file of OpenNebula 7\..*(Check the name, .*|Use "\S+")\.$/,
      );
    }
  });

  it("name the unknown level of a key", () => {
    for (const [file, path, unknownLevel] of [
      [oned, "LOG/DEBUG_LEVEL"],
      [oned, 'VM_MAD/"kvm"/THREADS'],
      [oned, 'TM_MAD_CONF/"my tm"/LN_TARGET'],
      [oned, "VM_RESTRICTED_ATTR"],
      ["/etc/one/monitord.conf", "PROBES_PERIOD/BEACON_HOST"],
      [flow, ":log/:level"],
      [gate, ":permissions/:vm/:update"],
      [fireedge, "session_expiration"],
      ["/etc/one/auth/ldap_auth.conf", "company/:host"],
      ["/etc/one/defaultrc", "ANYTHING"],
      [oned, "LOG/DEBUG_LEVELS", "DEBUG_LEVELS"],
      [oned, "log/debug_level", "log"],
      [oned, "LOGS/DEBUG_LEVEL", "LOGS"],
      [oned, "MAX_CONNECTIONS", "MAX_CONNECTIONS"],
      [oned, ":port_range", ":port_range"],
      ["/etc/one/monitord.conf", "PROBE_PERIOD/BEACON_HOST", "PROBE_PERIOD"],
      [flow, "log/level", "log"],
      [flow, ":log/:levels", ":levels"],
      [gate, ":permission/:vm/:update", ":permission"],
      [fireedge, ":session_expiration", ":session_expiration"],
    ] as const) {
      const warning = getWarning("7.4", file, path);
      if (unknownLevel === undefined) expect(warning, path).to.equal("");
      else {
        expect(warning).to.contain(
          `"${unknownLevel}", which is unknown in ${file} of OpenNebula 7.4`,
        );
      }
    }
  });
});
