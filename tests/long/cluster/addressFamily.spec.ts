import { expect } from "chai";
import { buildUserInfoCall } from "../../image/support/xmlRpc";
import { ClientPod } from "../../support/cluster/clientPod";
import {
  exposedServices,
  replicaTestArgs,
  waitForLeaderPod,
} from "../../support/cluster/replicaSettings";
import { TestFrontEnd } from "../../support/cluster/testFrontEnd";
import { MonitoringProxy } from "../../support/hosts/monitoringProxy";
import { pushDatabaseImage } from "../../support/image/auxiliaryImages";
import { kubectl, runJob } from "../../support/kubernetes/kubectl";
import { eventually } from "../../support/util/eventually";

// Nothing here needs a load balancer or a host, so it also runs in an IPv6-first cluster.
describe("Three replicas on the cluster's primary address family", () => {
  let frontEnd: TestFrontEnd;
  let client: ClientPod;

  const request = (portAndPath: string, options = "") =>
    client.run(
      `curl -fsS --max-time 20 --cacert /tmp/ca --connect-to ::one: ${options} https://localhost:${portAndPath}`,
    );
  const logIn = () =>
    request(
      "2633/RPC2",
      `-H 'Content-Type: text/xml' -d '${buildUserInfoCall(frontEnd.password)}'`,
    );

  before(async () => {
    frontEnd = await TestFrontEnd.deploy({
      ...replicaTestArgs,
      replicas: 3,
      services: exposedServices,
      expose: { type: "ClusterIP" },
      hostname: "one",
      monitorAddress: "one",
      tproxy: { enabled: false },
      tls: { selfSigned: {} },
      database: { bundled: { reference: await pushDatabaseImage(), size: "1Gi" } },
      backup: { password: "A-password-of-the-backups" },
    });
    client = await ClientPod.start(frontEnd.namespace, frontEnd.image.reference);
    await client.run("cat >/tmp/ca", frontEnd.ca.certificate);
  });
  after(() => frontEnd.remove());

  it("serve every port through the Service", async () => {
    const ports = [22, 2474, 2616, 2633, 2634, 4124, 5030];
    const areOpen = async () => (await client.listUnreachablePorts("one", ports)).length === 0;
    await eventually("the leader has started its services", areOpen);
    expect(await logIn()).to.contain("<boolean>1<");
    expect(await request("2616/fireedge/sunstone")).to.contain("<html");
    expect(await client.run("ssh-keyscan one")).to.contain(
      frontEnd.hostKey.publicKey.split(" ")[1],
    );
  });

  it("listen on IPv6 for SSH, monitoring and TLS, in an IPv4 cluster too", async () => {
    const listClosed = "for port in 22 4124 12633; do nc -z ::1 $port || echo $port; done";
    expect(await frontEnd.run(listClosed, await waitForLeaderPod(frontEnd))).to.equal("");
  });

  it("receive monitoring datagrams", async () => {
    const pod = await waitForLeaderPod(frontEnd);
    const proxy = new MonitoringProxy({ ...frontEnd.getContainerRef("oned"), pod });
    await client.send("one", 4124, "MONITOR_HOST SUCCESS 0 0 unsealed\n");
    const hasArrived = async () => (await proxy.readStatus()).dropped["unsealed"] === 1;
    await eventually("the proxy has seen the datagram", hasArrived);
  });

  it("fail over, and back up the new leader", async () => {
    const leader = await waitForLeaderPod(frontEnd);
    await kubectl(["delete", "pod", "-n", frontEnd.namespace, leader]);
    await waitForLeaderPod(frontEnd, leader);
    await frontEnd.waitUntilReady();
    expect(await logIn()).to.contain("<boolean>1<");
    await runJob(frontEnd.namespace, "one-backup");
  });
});
