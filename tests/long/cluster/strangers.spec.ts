import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "chai";
import { buildUserInfoCall } from "../../image/support/xmlRpc";
import {
  exposedServices,
  replicaTestArgs,
  waitForLeaderPod,
} from "../../support/cluster/replicaSettings";
import {
  portNames,
  publishedPorts,
  RealClient,
  Strangers,
  takesTls,
} from "../../support/cluster/strangers";
import { TestFrontEnd } from "../../support/cluster/testFrontEnd";
import { getWorkstationAddress } from "../../support/hosts/testbed";
import { kubectl } from "../../support/kubernetes/kubectl";
import { Cleanup } from "../../support/mocha/cleanup";
import { eventually } from "../../support/util/eventually";
import { requireRealHosts } from "./faults/realCloud";

describe("A front-end with clients that don't log in", function () {
  this.timeout(900_000);
  const remains = new Cleanup();
  let frontEnd: TestFrontEnd;

  before(async function () {
    await requireRealHosts(this);
    const sockets: Socket[] = [];
    const silentDirectory = createServer((socket) =>
      sockets.push(socket.on("error", () => undefined)),
    );
    await once(silentDirectory.listen(0, getWorkstationAddress()), "listening");
    remains.add(async () => {
      for (const socket of sockets) socket.destroy();
      await once(silentDirectory.close(), "close");
    });
    const { address, port } = silentDirectory.address() as AddressInfo;
    const ldap = [
      {
        hosts: [address],
        port,
        encryption: "none" as const,
        base: "dc=example",
        timeoutSeconds: 10,
      },
    ];
    frontEnd = await TestFrontEnd.deploy({
      ...replicaTestArgs,
      services: exposedServices,
      metrics: {},
      login: { ldap },
    });
    remains.add(() => frontEnd.remove());
  });
  after(() => remains.run());

  async function readCounter(name: string, label = "", pod = frontEnd.pod): Promise<number> {
    const metrics = await frontEnd.run("curl -fsS http://127.0.0.1:9925/metrics", pod);
    return Number(new RegExp(`^\\w+${name}\\{.*${label}.*\\} (\\d+)`, "m").exec(metrics)?.[1] ?? 0);
  }

  const listUnhealthyEvents = (since: number) =>
    kubectl([
      "get",
      "events",
      "-n",
      frontEnd.namespace,
      "--field-selector=reason=Unhealthy",
      "-o",
      "json",
    ]).then((json) =>
      (JSON.parse(json) as { items: { lastTimestamp: string; message: string }[] }).items
        .filter(({ lastTimestamp }) => Date.parse(lastTimestamp) > since)
        .map(({ message }) => message),
    );

  /** Uses every port for 40 seconds, which outlasts the timeouts of the first strangers, and copies an image. */
  async function useUnderLoad(isTls: boolean, pod = frontEnd.pod): Promise<void> {
    const client = new RealClient(frontEnd, isTls);
    await eventually("every port answers", () =>
      Promise.all(portNames.map((name) => client.call(name))).then(
        () => true,
        () => false,
      ),
    );
    const largeCall = buildUserInfoCall(frontEnd.password).replace(
      "</params>",
      `${" ".repeat(200_000)}</params>`,
    );
    const image = randomBytes(10_000_000).toString("hex");
    const start = Date.now();
    const strangers = await Strangers.start(frontEnd.address ?? "", 2000, isTls);
    try {
      const end = Date.now() + 40_000;
      while (Date.now() < end) {
        await sleep(500);
        for (const name of portNames) await client.call(name);
        expect(await client.post(largeCall)).to.contain("<boolean>1<");
        expect(await client.callGrpc(100_000)).to.contain("7.");
      }
      expect(await client.runOverSsh("sha256sum", image)).to.contain(
        createHash("sha256").update(image).digest("hex"),
      );
      const processes = await frontEnd.run("ps -eo pid= | wc -l", pod, "sshd");
      expect(Number(processes), "sshd has two processes for each of 96 logins").to.be.below(220);
    } finally {
      await strangers.stop();
    }
    expect(await listUnhealthyEvents(start)).to.deep.equal([]);
    for (const name of portNames.filter((each) => each !== "ssh")) {
      // The TLS proxy listens on the port's number plus 10000.
      const port = `port="${isTls && takesTls(name) ? 1 : ""}${publishedPorts[name]}"`;
      expect(await readCounter("refused_connections_total", port, pod), name).to.be.above(500);
    }
  }

  it("refuses an empty password at once", async () => {
    const start = Date.now();
    expect(await new RealClient(frontEnd).post(buildUserInfoCall("", "nobody"))).to.contain(
      "<boolean>0<",
    );
    expect(Date.now() - start).to.be.below(5000);
  });

  it("serves other users while logins wait for a directory that doesn't respond", async () => {
    const client = new RealClient(frontEnd);
    await frontEnd.run("oneuser create local Password-of-local");
    const logins = Array.from({ length: 200 }, (_, number) =>
      client.post(buildUserInfoCall("wrong", `user${number}`)).catch(() => ""),
    );
    await eventually(
      "logins are refused",
      async () => (await readCounter("refused_logins_total")) >= 150,
    );
    const start = Date.now();
    expect(await client.post(buildUserInfoCall("Password-of-local", "local"))).to.contain(
      "<boolean>1<",
    );
    for (const name of portNames) await client.call(name);
    expect(Date.now() - start).to.be.below(9000);
    const answers = await Promise.all(logins);
    expect(
      answers.filter((answer) => answer.includes("503 Service Unavailable")).length,
      "no refusal looks like a wrong password",
    ).to.be.at.least(await readCounter("refused_logins_total"));
    await eventually(
      "the queue has drained, so that the next login reaches the directory",
      async () => Number(await frontEnd.run("pgrep -cf 'ldap/[a]uthenticate' || true")) === 0,
    );
    const refused = await readCounter("refused_logins_total");
    await Promise.all(
      Array.from({ length: 16 }, (_, number) =>
        client.post(buildUserInfoCall("wrong", `late${number}`)),
      ),
    );
    expect(await readCounter("refused_logins_total")).to.equal(refused);
  });

  it("reports overload instead of a wrong password on each port after a refused login", async () => {
    const { address, sshKey } = frontEnd;
    const client = new RealClient({ address, sshKey, password: "wrong" });
    for (const [name, failure] of [
      ["oned", "503"],
      ["grpc", "503"],
      ["fireedge", "503"],
      ["oneflow", "socket hang up"],
    ] as const) {
      await frontEnd.run("date -d 4seconds +%s >/run/one/login-refused");
      expect(await client.call(name).catch(String), name).to.contain(failure);
    }
  });

  it("logs the address of a client that logs in", async () => {
    await new RealClient(frontEnd).call("oned");
    expect(await frontEnd.readLog("oned")).to.match(
      /^2633 -- (?!127)[\d.]+ logged in as oneadmin$/m,
    );
  });

  it("survives connections that are reset at any moment", async () => {
    const call = buildUserInfoCall("wrong");
    const head = (length: number) =>
      `POST /RPC2 HTTP/1.1\r\nHost: one\r\nContent-Type: text/xml\r\nContent-Length: ${length}\r\n\r\n`;
    const requests = ["", head(call.length) + call, head(90_000).padEnd(20_000)];
    const resetMany = async (client: number) => {
      for (let round = 0; round < 300; round++) {
        const socket = connect(2633, frontEnd.address).on("error", () => undefined);
        await once(socket, "connect");
        await new Promise((resolve) => socket.write(requests[round % 3] ?? "", resolve));
        if (client % 2 === 0) await sleep(1);
        socket.resetAndDestroy();
      }
    };
    await Promise.all(Array.from({ length: 30 }, (_, client) => resetMany(client)));
    await new RealClient(frontEnd).call("oned");
    expect(await frontEnd.readLog("oned")).not.to.contain("Could not get peer name");
  });

  it("serves real clients while 2,000 strangers are connected to each port", () =>
    useUnderLoad(false));

  it("does so with `tls` and three replicas, and keeps its leader", async () => {
    await frontEnd.update({ ...frontEnd.overrides, replicas: 3, tls: { selfSigned: {} } });
    const leader = await waitForLeaderPod(frontEnd);
    const readTerm = () => frontEnd.run("jq .term /run/one/raft/status.json", leader);
    const term = await readTerm();
    await useUnderLoad(true, leader);
    const probe = `for port in 2616 2474; do ! nc -z "$(hostname -i)" $port || echo $port; done`;
    expect(await frontEnd.run(probe, leader), "unencrypted ports").to.equal("");
    expect([await waitForLeaderPod(frontEnd), await readTerm()]).to.deep.equal([leader, term]);
  });
});
