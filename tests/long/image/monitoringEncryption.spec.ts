import { createPublicKey, generateKeyPairSync, type KeyObject } from "node:crypto";
import { expect } from "chai";
import { usePod } from "../../image/support/suiteHooks";
import { callAsOneadmin } from "../../image/support/xmlRpc";
import { encodeMonitorMessage } from "../../outside-host/monitorMessages";
import { eventually } from "../../support/util/eventually";

const generateRsaKeys = () => generateKeyPairSync("rsa", { modulusLength: 2048 });

function toPem(key: KeyObject, type: "pkcs1" | "pkcs8"): string {
  return key.export({ type, format: "pem" });
}

const reports = {
  SYSTEM_HOST: "HYPERVISOR=kvm\nTOTALCPU=400\nTOTALMEMORY=8388608\n",
  MONITOR_HOST: "FREECPU=400\nUSEDCPU=0\nFREEMEMORY=8388608\nUSEDMEMORY=0\n",
};

/** Builds a hypervisor's reports in the monitor daemon's wire format, encrypted if a key is given. */
function buildMonitorMessages(host: number, publicKey?: string): string[] {
  return Object.entries(reports).map(([type, text]) =>
    encodeMonitorMessage(type, host, text, publicKey),
  );
}

describe("monitoring encryption", () => {
  const pod = usePod();

  afterEach(async () => {
    await pod.asRoot("rm -f /pod/monitor-key/*");
  });

  function readNetworkSection(): Promise<string> {
    return pod.asRoot("sed -n '/^NETWORK/,/]/p' /pod/etc/monitord.conf");
  }

  it("is disabled without a key", async () => {
    await pod.complete("prepare");
    expect(await readNetworkSection()).to.match(/PUBKEY\s+=\s+""/);
    expect(await pod.asRoot("ls /pod/etc/monitor")).to.equal("generation\n");
  });

  for (const type of ["pkcs1", "pkcs8"] as const) {
    it(`accepts a ${type} private key and writes the key pair as PKCS #1`, async () => {
      const { privateKey, publicKey } = generateRsaKeys();
      await pod.write("monitor-key/private-key", toPem(privateKey, type));
      await pod.complete("prepare");
      expect(await readNetworkSection()).to.match(
        /PUBKEY\s+=\s+"\/etc\/one\/monitor\/public\.pem"/,
      );
      expect(await readNetworkSection()).to.match(
        /PRIKEY\s+=\s+"\/etc\/one\/monitor\/private\.pem"/,
      );
      expect(await pod.read("etc/monitor/public.pem")).to.equal(
        publicKey.export({ type: "pkcs1", format: "pem" }),
      );
      expect(await pod.read("etc/monitor/private.pem")).to.equal(toPem(privateKey, "pkcs1"));
      const modes = await pod.asRoot("stat -c '%a %u' /pod/etc/monitor/private.pem");
      expect(modes).to.equal("600 9869\n");
    });
  }

  it("rejects a non-RSA key and a placeholder from rendered manifests", async () => {
    const { privateKey } = generateKeyPairSync("ed25519");
    await pod.write("monitor-key/private-key", toPem(privateKey, "pkcs8"));
    expect(await pod.expectFailure("prepare")).to.contain(
      "isn't an RSA private key without a passphrase",
    );
    await pod.write("monitor-key/private-key", "placeholder-for-monitor-key");
    expect(await pod.expectFailure("prepare")).to.contain(
      "is a placeholder from rendered manifests",
    );
  });

  it("decrypts the reports of a custom sender if authentication is off", async () => {
    await pod.write("monitor-key/private-key", toPem(generateRsaKeys().privateKey, "pkcs1"));
    const oned = await pod.boot({ OPENNEBULA_MONITOR_AUTHENTICATION: "off" });
    const access = { address: await pod.address(), password: pod.password };
    await callAsOneadmin(access, "host.allocate", "nowhere", "kvm", "kvm", -1);
    const hasState = async (state: string) =>
      (await callAsOneadmin(access, "host.info", 0)).includes(`<STATE>${state}<`);
    // The host's probes can't start, so only this test sends reports for the host.
    await eventually("the host is in the ERROR state", () => hasState("3"));
    const publicKey = createPublicKey(await pod.read("etc/monitor/public.pem"));
    const key = publicKey.export({ type: "spki", format: "pem" });
    for (const message of buildMonitorMessages(0, key)) {
      await oned.run("bash", "-c", `printf %s '${message}' >/dev/udp/127.0.0.1/4124`);
    }
    await eventually("the host is in the MONITORED state", () => hasState("2"));
  });
});
