import { expect } from "chai";
import { getListeningPorts } from "../../components/daemons/ports";
import { resolveSettings } from "../../components/resolve";
import { callAsOneadmin } from "../image/support/xmlRpc";
import { encodeMonitorMessage } from "../outside-host/monitorMessages";
import { findFreeLoadBalancerIp } from "../support/cluster/loadBalancer";
import { ExternalAccessFixture, ExternalApiProbe } from "../support/hosts/externalAccess";
import { buildImageFetch } from "../support/hosts/grants";
import { MonitoringProxy } from "../support/hosts/monitoringProxy";
import { kubectl, tryExecInPod } from "../support/kubernetes/kubectl";
import {
  isReady,
  killMainProcessScript,
  getRestartCounts,
  listRunningContainers,
} from "../support/kubernetes/podStatus";
import { eventually } from "../support/util/eventually";

// The tests share one front-end and depend on their order.
describe("A front-end with a host outside the cluster", () => {
  const view = ExternalAccessFixture.forSuite();

  /** Waits for a report that is newer than `since`, and asserts that the host is MONITORED. */
  async function expectReports(since: number): Promise<void> {
    let host = "";
    const isNew = async (): Promise<boolean> => {
      host = await callAsOneadmin(view.frontEnd, "host.info", 0);
      return Number(/<TIMESTAMP>(\d+)/.exec(host)?.[1]) * 1000 > since;
    };
    await eventually("kvm1 has sent a new report", isNew, 180);
    expect(host).to.contain("<STATE>2<");
  }

  it("accepts connections on every TCP port of the load balancer", async () => {
    const { version, reference } = view.frontEnd.image;
    const ports = getListeningPorts(resolveSettings("one", { version, image: { reference } }));
    const tcp = ports.filter(({ protocol }) => protocol === "TCP").map(({ number }) => number);
    expect(await view.host.listUnreachablePorts(view.address, tcp)).to.deep.equal([]);
  });

  it("accepts SSH logins of oneadmin and presents the configured host key", async () => {
    const { address, frontEnd, host } = view;
    host.write("known_hosts", `${address} ${frontEnd.hostKey.publicKey}\n`);
    host.write("key", frontEnd.sshKey.privateKey);
    const known = "-o BatchMode=yes -o UserKnownHostsFile=$HOME/known_hosts";
    const ssh = `ssh ${known} -i $HOME/key oneadmin@${address} 'hostname; id -un'`;
    const { stdout, stderr } = await host.run(ssh);
    expect(stdout, stderr).to.equal(`${frontEnd.pod}\noneadmin\n`);
  });

  it("monitors the host after the enrollment Job, which records an event and its result", async () => {
    const { frontEnd } = view;
    const start = Date.now();
    const output = await frontEnd.enroll({ hypervisors: [view.host.toHypervisorArgs("kvm1")] });
    expect(output).to.contain("kvm1: created (host ID 0)");
    await expectReports(start);
    const description = await kubectl(["describe", "statefulset", "-n", frontEnd.namespace, "one"]);
    expect(description).to.match(/Normal +HypervisorCreated .*kvm1: created \(host ID 0\)/);
    const configMaps = await kubectl(["get", "configmap", "-n", frontEnd.namespace, "-o", "json"]);
    expect(configMaps).to.match(
      /"hypervisors": "\[\{\\"name\\":\\"kvm1\\",\\"id\\":0,\\"state\\":\\"on\\"/,
    );
  });

  it("accepts the host's sealed reports, and drops unsealed ones", async () => {
    const proxy = new MonitoringProxy(view.frontEnd.getContainerRef("oned"));
    const forged = encodeMonitorMessage("MONITOR_HOST", 0, "forged").replace("SUCCESS", "FAILURE");
    await view.host.send(view.address, 4124, forged);
    await view.host.send(view.address, 4124, forged, "tcp");
    await eventually(
      "both are dropped",
      async () => (await proxy.readStatus()).dropped["unsealed"] === 2,
    );
    expect((await proxy.readStatus()).accepted).to.be.above(0);
    expect(await callAsOneadmin(view.frontEnd, "host.info", 0)).to.contain("<STATE>2<");
  });

  it("lets the host fetch an image with a forwarded agent", async () => {
    const fetch = buildImageFetch("kvm1", view.address, "StrictHostKeyChecking=accept-new");
    expect(await view.frontEnd.run(fetch)).to.equal(view.frontEnd.pod);
  });

  it("finds the SSH path broken exactly where a driver's login fails", async () => {
    const { address, frontEnd, host } = view;
    const readFile = async (name: string) => (await host.run(`cat .ssh/${name} || true`)).stdout;
    const files = {
      config: await readFile("config"),
      known_hosts: await readFile("known_hosts"),
      authorized_keys: await readFile("authorized_keys"),
    };
    const script = `${buildImageFetch("kvm1", address, "ConnectTimeout=10")} >/dev/null && echo works
      ruby /usr/local/lib/opennebula-kubernetes/caretaker.rb test-paths record
      jq -r '.untested[], (.findings[] | select(.input == "hostname").cause)' /run/one/paths.json`;
    const compare = async (changes: Partial<typeof files>): Promise<string> => {
      for (const [name, text] of Object.entries({ ...files, ...changes })) {
        host.write(`.ssh/${name}`, text);
      }
      return (await tryExecInPod(frontEnd.getContainerRef("sshd"), script)).stdout.trim();
    };
    const results = [
      await compare({ known_hosts: `${address} ${host.readHostKey()}\n` }),
      await compare({
        authorized_keys: files.authorized_keys.replaceAll(/^ssh-/gm, "no-agent-forwarding ssh-"),
      }),
      await compare({ known_hosts: "", config: "StrictHostKeyChecking accept-new\n" }),
      await compare({ config: "PubkeyAcceptedKeyTypes ssh-ed25519,rsa-sha2-512\n" }),
      await compare({}),
    ];
    expect(results).to.deep.equal(["untrusted", "agentless", "works", "agentless", "works"]);
  });

  it("loses no report or API call when all sidecars are killed at once", async () => {
    const { frontEnd, host, address } = view;
    const proxy = new MonitoringProxy(frontEnd.getContainerRef("oned"));
    const seconds = 12;
    const probes = await proxy.createProbes(seconds * 20);
    const send = `protocols=(udp tcp)
      for probe; do printf %s "$probe" >"/dev/\${protocols[++n % 2]}/$0/4124"; sleep 0.05; done`;
    const reports = host.exec("bash", "-ec", send, address, ...probes);
    const questions = new ExternalApiProbe(view, seconds);
    const pod = await frontEnd.getPod();
    const sidecars = listRunningContainers(pod).filter((role) => role !== "oned");
    expect(sidecars).to.include.members(["sshd", "fireedge", "oneflow", "onegate"]);
    await Promise.all(
      sidecars.map((role) => tryExecInPod(frontEnd.getContainerRef(role), killMainProcessScript)),
    );
    await frontEnd.waitForPod("all sidecars have restarted", (now) =>
      sidecars.every(
        (role) => (getRestartCounts(now)[role] ?? 0) === (getRestartCounts(pod)[role] ?? 0) + 1,
      ),
    );
    const [{ code, stderr }] = await Promise.all([reports, questions.finished]);
    expect(code, stderr).to.equal(0);
    expect(await proxy.listArrivedProbes()).to.have.members(probes);
    expect(questions.failures).to.deep.equal([]);
    expect(questions.successes).to.be.greaterThan(seconds * 5);
    await frontEnd.waitForPod("the pod is ready", isReady);
  });

  describe("in the network preflight", () => {
    /** Runs the enrollment while the host drops these packets, and returns its output. */
    async function enrolWithout(...blocked: (readonly string[])[]): Promise<string> {
      const { frontEnd, host, address } = view;
      const drivers = { imDriver: "kvm", vmDriver: "kvm", cluster: "default" };
      const plan = {
        manage: true,
        onFailure: "fail",
        timeoutSeconds: 10,
        preflight: true,
        hostname: address,
        hosts: [{ ...host.toHypervisorArgs("kvm1"), ...drivers }],
        furtherKeys: { ssh: [], host: [] },
        monitor: { address, port: 4124 },
        onegate: { address, port: 5030 },
        paths: { test: true, loadBalancer: address, onegate: address },
      };
      const restore: (() => Promise<void>)[] = [];
      for (const [chain = "", ...match] of blocked) restore.push(await host.block(chain, ...match));
      const enrolment = "/usr/local/bin/entrypoint enrol";
      const { stdout, stderr } = await tryExecInPod(
        frontEnd.getContainerRef("sshd"),
        enrolment,
        JSON.stringify(plan),
      ).finally(() => Promise.all(restore.map((open) => open())));
      expect(stdout, stderr).to.contain("RESULT ");
      return stdout;
    }

    it("reports no broken path on a working network", async () => {
      expect(await enrolWithout()).not.to.match(/^(failed|warning): (?!kvm1)/m);
    });

    it("reports an enrolled host as unreachable without testing its paths", async () => {
      const output = await enrolWithout(["INPUT", "-p", "tcp", "--dport", "22"]);
      expect(output).to.match(/kvm1: can't be reached/);
      expect(output).to.contain('PATHS {"warnings":[],"retest":false}');
    });

    it("reports blocked TCP ports and dropped datagrams", async () => {
      const output = await enrolWithout(
        ["OUTPUT", "-p", "tcp", "--dport", "22"],
        ["OUTPUT", "-p", "udp", "--dport", "4124"],
        ["OUTPUT", "-p", "tcp", "--dport", "5030"],
      );
      const fault = `1 of 1 hosts can't reach ${view.address} on`;
      expect(output.match(/(?<=^failed: ).*(?=, so )/gm), output).to.deep.equal([
        `hostname: ${fault} TCP 22`,
        `monitorAddress: ${fault} UDP 4124 and TCP 5030`,
      ]);
    });
  });

  it("resumes monitoring after the pod is deleted", async () => {
    const { frontEnd } = view;
    const { uid } = (await frontEnd.getPod()).metadata;
    const start = Date.now();
    await kubectl(["delete", "pod", "-n", frontEnd.namespace, frontEnd.pod]);
    await frontEnd.waitForPod(
      "a new pod is ready",
      (pod) => isReady(pod) && pod.metadata.uid !== uid,
    );
    await expectReports(start);
  });

  it("receives reports with a new key at a new load balancer address", async () => {
    const { frontEnd, host, address: previousAddress } = view;
    frontEnd.address = await findFreeLoadBalancerIp();
    expect(view.address).not.to.equal(previousAddress);
    const start = Date.now();
    const output = await frontEnd.enroll({
      encryptMonitoring: true,
      keyRotation: { monitorKeyGeneration: 2 },
    });
    expect(output).to.match(/^kvm1: synchronized, monitoring restarted$/m);
    await expectReports(start);
    const known = await host.run(`ssh-keygen -F ${view.address} -f .ssh/known_hosts`);
    expect(known.stdout).to.contain(frontEnd.hostKey.publicKey);
  });
});
