import { expect } from "chai";
import {
  deriveHostKey,
  encodeMonitorMessage,
  sealMessage,
} from "../../../outside-host/monitorMessages";
import { coreServices } from "../../../support/cluster/replicaSettings";
import type { ExternalHost } from "../../../support/hosts/externalHost";
import { Cleanup } from "../../../support/mocha/cleanup";
import { eventually } from "../../../support/util/eventually";
import { sampleKeys } from "../../../support/util/sampleKeys";
import { requireRealHosts } from "../../cluster/faults/realCloud";
import { UserCloud } from "./userCloud";

const forgedHost = 'MARKER=forged\nEMULATOR="/bin/false"\nRECOVERY_LEASE="forged"\n';
const forgedState = 'VM=[ID=0,DEPLOY_ID="one-0; false",STATE=RUNNING]\n';

// The tests share one deployment and run in order.
describe("Monitoring with the README's example", function () {
  this.timeout(1_800_000);
  const remains = new Cleanup();
  let cloud: UserCloud;
  let stranger: ExternalHost;
  let deployId: string;

  const getKey = (id: number, name = cloud.server.host.name, generation = 1) =>
    deriveHostKey(sampleKeys.pkcs1.privateKey, id, name, generation);
  const seal = (type: string, payload: string, id = 0, key = getKey(id), time?: number) =>
    sealMessage(key, id, encodeMonitorMessage(type, id, payload), time);
  const readHost = (path: string, id = 0) =>
    cloud.run(`onehost show ${id} -x | xmllint --xpath 'string(/HOST/${path})' -`);

  /** Sends a message from the other host, over UDP and TCP, and waits until both are dropped for this reason. */
  async function expectDropped(reason: string, message: string | Buffer): Promise<void> {
    const count = async () => (await cloud.proxy.readStatus()).dropped[reason] ?? 0;
    const before = await count();
    for (const protocol of ["udp", "tcp"] as const) {
      await stranger.send(cloud.address, 4124, message, protocol);
    }
    await eventually(
      `two messages are dropped as ${reason}`,
      async () => (await count()) >= before + 2,
    );
  }

  /** Sends a SYSTEM_HOST report with a new marker, and waits until oned has stored that. */
  async function reportSystem(build: (marker: string) => string | Buffer, id = 0): Promise<void> {
    const marker = String(Date.now());
    await stranger.send(cloud.address, 4124, build(`ARRIVED=${marker}\n`), "tcp");
    await eventually(
      "the report is stored",
      async () => (await readHost("TEMPLATE/ARRIVED", id)) === marker,
    );
  }

  async function expectUnchanged(): Promise<void> {
    expect(await cloud.run("onehost show 0 -x")).not.to.match(/<(EMULATOR|RECOVERY_LEASE)>/);
    expect(await readHost("STATE"), "MONITORED").to.equal("2");
    expect(await cloud.guests.read(0, "DEPLOY_ID")).to.equal(deployId);
    expect(await cloud.guests.read(0, "LCM_STATE"), "RUNNING").to.equal("3");
  }

  before(async function () {
    await requireRealHosts(this);
    stranger = await remains.addExternalHost(false);
    cloud = await UserCloud.create(remains, "monitoring");
    await cloud.up({
      services: { ...coreServices, onegate: {} },
      encryptMonitoring: true,
      metrics: {},
    });
    await cloud.guests.prepare(cloud.server);
    await cloud.guests.start(cloud.server);
    deployId = await cloud.guests.read(0, "DEPLOY_ID");
  });

  after(() => remains.run());

  it("stores the VM's metrics, and drops or filters none of the real agent's reports", async () => {
    await eventually(
      "the VM has metrics",
      async () => (await cloud.guests.read(0, "MONITORING/MEMORY")) !== "",
      180,
      2000,
    );
    const { dropped, filtered } = await cloud.proxy.readStatus();
    expect([...Object.values(dropped), filtered].filter(Boolean)).to.deep.equal([]);
  });

  it("keeps the host's key out of its files and the front-end's logs", async () => {
    const key = getKey(0).toString("hex");
    const agent = "/proc/$(pgrep -of '[m]onitord-client.rb')/environ";
    expect(await cloud.server.runAsRoot(`grep -ac ${key} ${agent}`)).to.equal("1");
    expect(await cloud.server.runAsRoot(`grep -rl ${key} /var/tmp /tmp || true`)).to.equal("");
    expect(
      await cloud.run(`grep -l ${key} /var/log/one/monitor.log /run/one/monitoring/*.conf || true`),
    ).to.equal("");
  });

  it("drops forged, altered and replayed reports from another host, and counts them", async () => {
    const filter = ["udp", "and", "dst", "port", "4124"];
    const capture = 'tcpdump -n -c 1 -U -w - "$@" 2>/dev/null | base64 -w0';
    const pcap = Buffer.from(
      (await cloud.server.host.exec("bash", "-c", capture, "bash", ...filter)).stdout,
      "base64",
    );
    const captured = pcap.subarray(pcap.indexOf("SEALED1"));
    await expectDropped("replayed", captured);
    await expectDropped(
      "invalid_seal",
      Buffer.concat([captured.subarray(0, -1), Buffer.from([~(captured.at(-1) ?? 0)])]),
    );
    await expectDropped("invalid_seal", seal("SYSTEM_HOST", forgedHost, 0, getKey(1)));
    await expectDropped("unsealed", encodeMonitorMessage("SYSTEM_HOST", 0, forgedHost));
    await expectDropped("unsealed", encodeMonitorMessage("STATE_VM", 0, forgedState));
    await expectDropped(
      "unsealed",
      encodeMonitorMessage("MONITOR_HOST", 0, "").replace("SUCCESS", "FAILURE"),
    );
    await expectUnchanged();
    expect(await readHost("TEMPLATE/MARKER")).to.equal("");
    const metrics = await cloud.run("curl -s localhost:9925/metrics");
    expect(metrics).to.match(/^opennebula_monitoring_dropped_total\{.*reason="unsealed"\} 6$/m);
  });

  it("removes what the host itself must not report", async () => {
    await stranger.send(
      cloud.address,
      4124,
      seal("STATE_VM", `SYNC_STATE=yes\nMISSING_STATE=POWEROFF\n${forgedState}`),
      "tcp",
    );
    // oned's lexer would find EMULATOR after each of these values.
    const tricks = [
      'A="\n]]></A><EMULATOR>x</EMULATOR><A><![CDATA["',
      'B=x\\\nC=" EMULATOR=x D="',
      'E="\\\\" EMULATOR=x F="',
    ];
    await reportSystem((marker) =>
      seal("SYSTEM_HOST", `${marker}${forgedHost}${tricks.join("\n")}\n`),
    );
    expect(
      await cloud.run(
        "onehost show 0 -x | xmllint --xpath 'count(//EMULATOR | //RECOVERY_LEASE)' -",
      ),
    ).to.equal("0");
    await reportSystem((marker) => seal("SYSTEM_HOST", `${marker}A=[]`));
    await expectUnchanged();
    expect(await readHost("TEMPLATE/MARKER"), "a custom attribute").to.equal("forged");
  });

  it("lets another host report neither this host's VM nor anything after its removal", async () => {
    await cloud.run("onehost create other.invalid -i kvm -v kvm");
    const key = getKey(1, "other.invalid");
    const metrics = `VM=[ID=0,MONITOR="${Buffer.from("FORGED=yes").toString("base64")}"]`;
    await stranger.send(cloud.address, 4124, seal("MONITOR_VM", metrics, 1, key), "tcp");
    await stranger.send(
      cloud.address,
      4124,
      seal("EXEC_VM", "VM=[ID=0,STDOUT=forged]", 1, key),
      "tcp",
    );
    await reportSystem((marker) => seal("SYSTEM_HOST", marker, 1, key), 1);
    expect(await cloud.run("onevm show 0 -x")).not.to.match(/forged/i);
    await cloud.run("onehost delete 1");
    await expectDropped("unknown_host", seal("SYSTEM_HOST", "", 1, key));
  });

  it("names a wrong clock in `status`", async () => {
    await cloud.server.runAsRoot("pkill -STOP -f '[m]onitord-client.rb'");
    await expectDropped("stale", seal("BEACON_HOST", "", 0, getKey(0), Date.now() + 3_600_000));
    const { output } = await cloud.project.run([...cloud.project.cli, "status"]);
    await cloud.server.runAsRoot("pkill -CONT -f '[m]onitord-client.rb'");
    expect(output).to.match(/its clock is 3\d{3} s ahead/);
  });

  it("reports stored values in `check`, and removes the host's attributes", async () => {
    await cloud.run(`onehost update 0 --append <<<'${forgedHost}'`);
    const finding = `host-attributes-${cloud.server.host.name}`;
    expect(await cloud.check()).to.deep.equal([finding]);
    expect(await cloud.check("--repair", finding)).to.deep.equal([]);
    await expectUnchanged();
    expect(await readHost("TEMPLATE/MANAGED_BY")).to.equal("opennebula-kubernetes");
  });

  it("stores the disk sizes that a datastore driver measures on the front-end", async () => {
    const sizes =
      `VM=[ID=0, MONITOR="$(echo 'DISK_SIZE = [ ID=0, SIZE=4242]' | base64)"]`.replaceAll(
        '"',
        '\\"',
      );
    await cloud.run(`. /usr/lib/one/sh/scripts_common.sh && . /var/lib/one/remotes/datastore/libfs.sh
      send_to_monitor MONITOR_VM 0 -1 "${sizes}"`);
    const query = "SELECT COUNT(*) FROM vm_monitoring WHERE body LIKE '%[4242]%'";
    await eventually(
      "the size is stored",
      async () =>
        (await cloud.run(`sqlite3 -cmd '.timeout 9000' /var/lib/one/one.db "${query}"`)) !== "0",
    );
  });

  it("recovers when the proxy or onemonitord is killed", async () => {
    for (const pattern of ["[m]onitoring/proxy.rb", "[m]ads/onemonitord"]) {
      await cloud.run(`pkill -KILL -f '${pattern}'`);
      const accepts = () =>
        cloud.proxy.readStatus().then(
          ({ accepted }) => accepted > 0,
          () => false,
        );
      await eventually("a new proxy accepts the host's reports", accepts, 120, 1000);
    }
    await expectUnchanged();
  });

  it("rotates the keys in one update", async () => {
    await cloud.up({ keyRotation: { monitorKeyGeneration: 2 } });
    expect((await cloud.proxy.readStatus()).accepted).to.be.above(0);
    await expectDropped("invalid_seal", seal("SYSTEM_HOST", ""));
    await reportSystem((marker) => seal("SYSTEM_HOST", marker, 0, getKey(0, undefined, 2)));
    await expectUnchanged();
  });

  it("accepts and filters a custom sender's RSA reports with `authenticateMonitoring: false`, and warns", async () => {
    expect(await cloud.up({ authenticateMonitoring: false })).to.contain(
      "forge the state of hosts",
    );
    const publicKey = await cloud.run("cat /etc/one/monitor/public.pem");
    await reportSystem((marker) =>
      encodeMonitorMessage("SYSTEM_HOST", 0, marker + forgedHost, publicKey),
    );
    await expectUnchanged();
  });
});
