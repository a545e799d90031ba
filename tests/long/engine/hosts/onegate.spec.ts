import { expect } from "chai";
import { coreServices } from "../../../support/cluster/replicaSettings";
import { getWorkstationAddress } from "../../../support/hosts/testbed";
import { kubectl } from "../../../support/kubernetes/kubectl";
import { Cleanup } from "../../../support/mocha/cleanup";
import { eventually } from "../../../support/util/eventually";
import { requireRealHosts } from "../../cluster/faults/realCloud";
import { buildTemplate, requireLinuxImage, serveLinuxImage } from "./linuxGuest";
import { UserCloud } from "./userCloud";

const namespace = "onegate";

/** Prints all that passes the host's own interfaces to and from port 5030, until it is stopped. */
const capture = `ruby -rsocket -e 'STDOUT.sync = true
  socket = Socket.new(:PACKET, :DGRAM, 0x0300)
  loop { packet = socket.recv(65_536); print packet if packet[20, 4].unpack("nn").include?(5030) && !packet[12, 8].include?("\\xA9\\xFE\\x10\\x09".b) }'`;

// The tests share one deployment and run in order. A network namespace on the VM's bridge sends the guest's requests.
describe("OneGate through the transparent proxy", function () {
  this.timeout(1_800_000);
  const remains = new Cleanup();
  let cloud: UserCloud;
  let vm: number;
  let token: string;

  const report = (value: string, origin = "ip netns exec guest curl http://169.254.16.9") =>
    cloud.server.runAsRoot(`${origin}:5030/vm -sm 90 -X PUT -d READY=${value} -w '%{http_code}' \
      -H 'X-ONEGATE-TOKEN: ${token}' -H 'X-ONEGATE-VMID: ${vm}' || true`);

  async function captureDuring(work: () => Promise<unknown>): Promise<string> {
    await cloud.server.runAsRoot(`${capture} >/tmp/capture 2>&1 & echo $! >/tmp/pid; sleep 1`);
    await work();
    return cloud.server.runAsRoot("kill $(</tmp/pid); tr -cd '[:print:]' </tmp/capture");
  }

  before(async function () {
    await requireRealHosts(this);
    cloud = await UserCloud.create(remains, namespace);
    await cloud.up({
      services: { ...coreServices, onegate: {} },
      importRanges: [`${getWorkstationAddress()}/32`],
    });
    await cloud.guests.prepare(cloud.server);
    vm = await cloud.guests.start(cloud.server);
    token = await cloud.run(`cat /var/lib/one/vms/${vm}/token.txt`);
    await cloud.guests.attachClient(cloud.server, vm);
  });

  after(() => remains.run());

  it("encrypts a guest's token, which a direct request shows", async () => {
    const proxied = await captureDuring(() => report("first"));
    expect(await cloud.guests.read(vm, "USER_TEMPLATE/READY")).to.equal("first");
    expect(proxied).to.have.length.above(100).and.not.contain(token);
    const direct = await captureDuring(() => report("direct", `curl http://${cloud.address}`));
    expect(await cloud.guests.read(vm, "USER_TEMPLATE/READY")).to.equal("direct");
    expect(direct).to.contain(token);
    expect(await cloud.check()).to.deep.equal([]);
  });

  it("carries a Linux guest's READY report, without its token in clear", async function () {
    const url = await serveLinuxImage(remains, requireLinuxImage(this));
    await cloud.run(`oneimage create -d default --name linux --path ${url} --no_check_capacity`);
    const isStored = async () => /STATE *: rdy/.test(await cloud.run("oneimage show linux"));
    await eventually("the image is ready", isStored, 300, 1000);
    const created = await cloud.run(`onevm create <<'END'\n${buildTemplate("linux")}\nEND`);
    const id = Number(/\d+/.exec(created)?.[0]);
    const isReady = async () => (await cloud.guests.read(id, "USER_TEMPLATE/READY")) === "YES";
    const packets = await captureDuring(() => eventually("it reports READY", isReady, 300, 4000));
    const secret = await cloud.run(`cat ~/vms/${id}/token.txt && onevm terminate --hard ${id}`);
    expect(packets).to.have.length.above(100).and.not.contain(secret);
  });

  it("works again within a minute after its programs are killed", async () => {
    await cloud.server.runAsRoot("pkill -KILL -f '^(one_tproxy|opennebula-relay)'");
    expect(await report("killed")).to.equal("000");
    await eventually("OneGate answers", async () => (await report("healed")) === "200", 60, 2000);
  });

  it("holds a request while OneGate restarts", async () => {
    const stop = ["exec", "-n", namespace, "one-0", "-c", "onegate", "--", "kill", "1"];
    await kubectl(stop);
    const isDown = async () => (await report("direct", `curl http://${cloud.address}`)) === "000";
    await eventually("OneGate is down", isDown, 60, 100);
    expect(await report("held")).to.equal("200");
  });

  it("follows a new address without a restart of the host's programs", async () => {
    const listPrograms = () => cloud.server.runAsRoot("pgrep -f '^(one_tproxy|opennebula-relay)'");
    const programs = await listPrograms();
    cloud.setDnsRecord("gate.example.net", cloud.address);
    await cloud.up({ tproxy: { enabled: true, onegateRemoteAddr: "gate.example.net" } });
    expect([await report("moved"), await listPrograms()]).to.deep.equal(["200", programs]);
  });
});
