import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { execAsOneadmin } from "../../support/cluster/connectivity";
import {
  loadBalancerIpAnnotation,
  findFreeLoadBalancerIp,
} from "../../support/cluster/loadBalancer";
import { EngineProject } from "../../support/engine/engineProject";
import type { ExternalHost } from "../../support/hosts/externalHost";
import { eventually } from "../../support/image/docker";
import { kubectl, execInPod } from "../../support/kubernetes/kubectl";
import { Cleanup } from "../../support/mocha/cleanup";
import { requireInitialized } from "../../support/mocha/requireInitialized";
import { sampleKeys } from "../../support/util/sampleKeys";
import { addServer, createDatastoreDirectory, requireRealHosts } from "../cluster/faults/realCloud";

const name = "main-job";
const hostname = "one.example.net";

// The tests share one deployment and run in order.
describe("plain `pulumi up` with a KVM host outside the cluster", () => {
  const remains = new Cleanup();
  let host: ExternalHost;
  let address: string;
  let hostDatastores: string;

  before(async function () {
    await requireRealHosts(this);
    hostDatastores = createDatastoreDirectory();
    ({ host } = await addServer(remains, 0, hostDatastores));
    address = requireInitialized(await findFreeLoadBalancerIp());
    host.addHostsEntry(hostname, address);
    const project = await EngineProject.withFrontEnd(name);
    remains.add(() => project.remove(name));
    await project.configure({
      "tproxy.enabled": "true",
      hostname,
      monitorAddress: address,
      [`expose.annotations["${loadBalancerIpAnnotation}"]`]: address,
      "hypervisors[0].name": host.name,
      "hypervisors[0].address": host.address,
    });
    await project.configureSecret("credentials.sshPrivateKey", sampleKeys.pkcs1.privateKey);
    await project.stack.up();
  });
  after(() => remains.run());

  const readField = (command: string, path: string): Promise<string> =>
    execAsOneadmin(
      name,
      `${command} -j | ruby -rjson -e 'puts JSON.parse(STDIN.read).dig(*ARGV)' ${path}`,
    );

  it("monitors the host, whose metrics arrive over UDP 4124", async () => {
    expect(await readField("onehost show 0", "HOST STATE"), "MONITORED").to.equal("2");
    // Periodic metrics are sent only over UDP.
    const readTimestamp = () => readField("onehost show 0", "HOST MONITORING TIMESTAMP");
    const first = await readTimestamp();
    await eventually(
      "new metrics arrive",
      async () => (await readTimestamp()) !== first,
      300,
      3000,
    );
    const flows = await host.exec(
      "iptables",
      "-w",
      "-A",
      "OUTPUT",
      "-p",
      "udp",
      "-d",
      address,
      "--dport",
      "4124",
    );
    expect(flows.code, flows.stderr).to.equal(0);
    const hasPackets = async () =>
      /^\s*[1-9]\d* .*dpt:4124/m.test((await host.exec("iptables", "-nvxL", "OUTPUT")).stdout);
    await eventually("the host sends datagrams to monitorAddress", hasPackets, 120, 3000);
  });

  it("configures the host's transparent proxy for OneGate", async () => {
    const { stdout } = await host.run("cat /var/tmp/one/etc/vnm/OpenNebulaNetwork.conf");
    expect(stdout).to.match(new RegExp(`:tproxy:[^]*:remote_addr: "?${address}`));
    expect(await host.listUnreachablePorts(address, [5030])).to.deep.equal([]);
  });

  it("boots a VM from an image that the host copies over SSH", async () => {
    const guest = readFileSync(join(host.root, "usr/share/guest")).toString("base64");
    const oned = { namespace: name, pod: `${name}-0`, container: "oned" };
    await execInPod(oned, "base64 -d >/var/tmp/guest && truncate -s 1M /var/tmp/guest", guest);
    await execAsOneadmin(name, "oneimage create -d default --name guest --path /var/tmp/guest");
    const isReady = async () => (await readField("oneimage show 0", "IMAGE STATE")) === "1";
    await eventually("the image is ready", isReady, 120, 2000);
    const countLogins = async () =>
      (await kubectl(["logs", "-n", name, oned.pod, "-c", "sshd"])).split("Accepted publickey")
        .length;
    const logins = await countLogins();

    await execAsOneadmin(name, "onevm create --name guest --cpu 0.1 --memory 64 --disk 0");
    const isRunning = async () => (await readField("onevm show 0", "VM LCM_STATE")) === "3";
    await eventually("the VM is RUNNING", isRunning, 300, 3000);
    expect(await countLogins(), "SSH logins at the front-end").to.be.above(logins);
    // The guest counts its writes in the second sector.
    const hasWritten = () =>
      Promise.resolve(readFileSync(join(hostDatastores, "0/0/disk.0")).readUInt32LE(520) > 0);
    await eventually("the guest writes to its disk", hasWritten, 120, 1000);
  });
});
