import { expect } from "chai";
import { runEnrollment } from "../../image/support/enrollment";
import { ApiServer } from "../../image/support/fakeApiServer";
import { TestFrontEnd } from "../../image/support/testFrontEnd";
import { eventually } from "../../support/util/eventually";

describe("hypervisor enrollment", () => {
  const cloud = TestFrontEnd.forSuite();
  const { pod } = cloud;

  it("creates a declared host and waits until it is monitored", async () => {
    const { code, stdout, stderr, hosts } = await runEnrollment(pod, {
      hosts: [cloud.hypervisorInput],
    });
    expect(code, stdout + stderr).to.equal(0);
    expect(stdout).to.contain("kvm1: created (host ID 0)");
    expect(hosts).to.have.length(1);
    expect(hosts[0]).to.include({ name: "kvm1", id: 0, error: null });
    await eventually("the host is in the MONITORED state", async () => {
      return (await cloud.call("host.info", 0)).includes("<STATE>2<");
    });
    expect(hosts[0]?.lastMonitored).to.match(/^\d{4}-\d\d-\d\dT[\d:]{8}Z$/);
  });

  it("adopts an existing host and reports OpenNebula's error for it", async () => {
    await cloud.call("cluster.allocate", "rack");
    await cloud.call("host.allocate", "kvm2", "qemu", "qemu", -1);
    const unreachable = { name: "kvm2", cluster: "rack" };
    const plan = { hosts: [cloud.hypervisorInput, unreachable], timeoutSeconds: 3 };
    const { code, stdout, hosts } = await runEnrollment(pod, { ...plan, onFailure: "warn" });
    expect(code, stdout).to.equal(0);
    expect(stdout).to.match(/^kvm2: MANAGED_BY, IM_MAD, VM_MAD, CLUSTER of host 1 changed$/m);
    expect(stdout).to.match(/^warning: kvm2: err after 3 s: Could not update remotes; ssh kvm2: /m);
    expect(hosts[1]).to.include({ name: "kvm2", id: 1, state: "err", lastMonitored: null });
    expect(await cloud.call("host.info", 1)).to.contain("<CLUSTER>rack<");
  });

  it("removes no host if one of the hosts to remove has VMs", async () => {
    await cloud.call("vm.allocate", "NAME=guest\nCPU=1\nMEMORY=64");
    await cloud.call("vm.deploy", 0, 0, false, -1, "");
    const { code, stdout } = await runEnrollment(pod, { hosts: [] });
    expect(code).to.equal(1);
    expect(stdout).to.contain("kvm1 (VMs 0) can't be removed");
    const pool = await cloud.call("hostpool.info");
    expect(pool).to.contain("<NAME>kvm1<").and.to.contain("<NAME>kvm2<");
    await cloud.call("vm.recover", 0, 3);
  });

  it("removes hosts that are no longer declared, but keeps manually created hosts", async () => {
    const id = await cloud.call("host.allocate", "by-hand", "kvm", "kvm", -1);
    const { code, stdout } = await runEnrollment(pod, { hosts: [cloud.hypervisorInput] });
    expect(code, stdout).to.equal(0);
    const pool = await cloud.call("hostpool.info");
    expect(pool).to.contain("<NAME>kvm1<").and.to.contain("<NAME>by-hand<");
    expect(pool).not.to.contain("<NAME>kvm2<");
    await cloud.call("host.delete", Number(id));
  });

  it("accepts only the pinned SSH host key of a host", async () => {
    const wrongKey = {
      ...cloud.hypervisorInput,
      sshHostKey: (await pod.read("hostkey/ssh_host_key.pub")).trim(),
    };
    const pinned = { ...cloud.hypervisorInput, sshHostKey: cloud.hypervisor.hostKey };
    const preflight = await runEnrollment(pod, { hosts: [wrongKey], preflight: true });
    expect(preflight.code).to.equal(1);
    expect(preflight.stdout).to.match(/the SSH host key has changed to .*set its `sshHostKey`/);
    const monitored = await runEnrollment(pod, { hosts: [wrongKey] });
    expect(monitored.code, monitored.stdout).to.equal(1);
    expect(monitored.stdout).to.contain("the SSH host key has changed to");
    expect((await runEnrollment(pod, { hosts: [pinned] })).code).to.equal(0);
    // `prepare` has run twice by now, and must not have added the line twice.
    const configuration = await pod.read("data/home/.ssh/config");
    expect(configuration.match(/^Include hypervisors\.conf$/gm)).to.have.length(1);
    expect(await pod.read("data/home/.ssh/hypervisors.keys")).to.contain(
      cloud.hypervisor.hostKey.split(" ")[1],
    );
  });

  it("fails if the front-end presents a different SSH host key", async () => {
    const key = await pod.read("hostkey/ssh_host_key.pub");
    await pod.write("hostkey/ssh_host_key.pub", cloud.hypervisor.hostKey);
    const { code, stderr } = await runEnrollment(
      pod,
      { hosts: [] },
      { OPENNEBULA_WAIT_SECONDS: "1" },
    );
    await pod.write("hostkey/ssh_host_key.pub", key);
    expect(code).to.equal(1);
    expect(stderr).to.contain("over SSH: Host key verification failed.");
  });

  const readFenceHook = async (): Promise<string> =>
    (await cloud.hypervisor.run("cat /var/tmp/one/hooks/ft/fence_host.sh")).stdout;
  const declareProxyTarget = (address: string) =>
    pod.declareAddresses({
      tproxy: [{ service_port: 5030, remote_addr: address, remote_port: 5030 }],
    });

  it("synchronizes the tproxy configuration and custom hooks only when they have changed", async () => {
    await pod.asRoot("mkdir -p /pod/own-remotes/hooks/ft");
    await pod.write("own-remotes/hooks/ft/fence_host.sh", "#!/bin/bash\nexit 0 # mine\n");
    await declareProxyTarget("127.0.0.9");
    await cloud.restart();
    const first = await runEnrollment(pod, {});
    expect(first.stdout).to.match(/^kvm1: synchronized$/m);
    const { stdout } = await cloud.hypervisor.run(
      "cat /var/tmp/one/etc/vnm/OpenNebulaNetwork.conf",
    );
    expect(stdout).to.contain("127.0.0.9");
    expect(await readFenceHook()).to.contain("# mine");
    expect((await runEnrollment(pod, {})).stdout).to.equal("result: []\n");
  });

  it("reverts removed custom hooks, and restarts monitoring when the monitor address changes", async () => {
    await pod.asRoot("rm -r /pod/own-remotes/*");
    await pod.declareAddresses({ monitorAddress: cloud.address });
    await cloud.restart();
    const { code, stdout } = await runEnrollment(pod, { hosts: [cloud.hypervisorInput] });
    expect(code, stdout).to.equal(0);
    expect(stdout).to.match(/^kvm1: synchronized, monitoring restarted$/m);
    expect(await readFenceHook()).to.contain("exit 1");
  });

  it("authorizes every valid SSH key on the hosts, and removes retired keys", async () => {
    const file = "~/.ssh/authorized_keys";
    await cloud.hypervisor.run(`printf 'ssh-ed25519 AAAAadmin admin' >>${file}`);
    const currentKey = (await pod.read("credentials/ssh-public-key")).trim();
    const nextKey = "ssh-ed25519 AAAAnext";
    const readAuthorizedKeys = async () =>
      (await cloud.hypervisor.run(`cat ${file}`)).stdout.split("\n");
    const plan = { hosts: [cloud.hypervisorInput], hostname: "one.example.net" };
    const first = await runEnrollment(pod, { ...plan, furtherKeys: [nextKey] });
    expect(first.code, first.stdout + first.stderr).to.equal(0);
    expect(first.stdout).to.match(/^kvm1: its SSH keys are up to date$/m);
    expect(await readAuthorizedKeys()).to.include.members([
      currentKey,
      nextKey,
      "ssh-ed25519 AAAAadmin admin",
    ]);
    const knownHost = await cloud.hypervisor.run(
      "ssh-keygen -F one.example.net -f ~/.ssh/known_hosts",
    );
    expect(knownHost.stdout).to.contain((await pod.read("hostkey/ssh_host_key.pub")).split(" ")[1]);
    const second = await runEnrollment(pod, plan);
    expect(second.stdout).to.match(/^kvm1: its SSH keys are up to date$/m);
    expect(await readAuthorizedKeys()).to.include.members([
      currentKey,
      "ssh-ed25519 AAAAadmin admin",
    ]);
    expect(await readAuthorizedKeys()).not.to.include(nextKey);
    expect((await runEnrollment(pod, plan)).stdout).to.match(/^result: .*\n$/);
  });

  it("warns about an offline host that misses changes, and updates it later", async () => {
    const plan = { hosts: [cloud.hypervisorInput], hostname: "two.example.net" };
    await cloud.call("host.status", 0, 2);
    const first = await runEnrollment(pod, plan);
    expect(first.code, first.stdout).to.equal(0);
    expect(first.stdout).to.match(
      /^warning: kvm1: is offline and doesn't have the latest changes/m,
    );
    await cloud.call("host.status", 0, 0);
    const second = await runEnrollment(pod, plan);
    expect(second.code, second.stdout).to.equal(0);
    expect(second.stdout).to.match(/^kvm1: its SSH keys are up to date$/m);
  });

  it("publishes its result in a ConfigMap and as Kubernetes events", async () => {
    await declareProxyTarget("127.0.0.10");
    await cloud.restart();
    const server = await ApiServer.start(pod);
    const environment = {
      OPENNEBULA_RESULT_CONFIGMAP: "result",
      OPENNEBULA_NAMESPACE: "clouds",
      OPENNEBULA_STATEFULSET: "one",
    };
    const { code, stdout, stderr } = await runEnrollment(
      pod,
      { hosts: [cloud.hypervisorInput] },
      environment,
    );
    expect(code, stdout + stderr).to.equal(0);
    const requests = await server.readRequests();
    const path = "/api/v1/namespaces/clouds/configmaps/result";
    expect(requests).to.contain(`PATCH ${path}?fieldManager=opennebula-enrolment&force=true`);
    expect(requests).to.match(/^Authorization: Bearer a-token\r?$/im);
    expect(requests).to.match(/^Content-Type: application\/apply-patch\+yaml\r?$/im);
    expect(requests).to.contain('"data":{"hypervisors":"[{\\"name\\":\\"kvm1\\"');
    expect(stdout + stderr).not.to.contain("a-token");
    expect(requests).to.contain("GET /apis/apps/v1/namespaces/clouds/statefulsets/one ");
    expect(requests).to.contain("POST /api/v1/namespaces/clouds/events ");
    const event = /^\{.*"kind":"Event".*\}$/m.exec(requests)?.[0] ?? "{}";
    expect(JSON.parse(event)).to.deep.include({
      type: "Normal",
      reason: "HypervisorSynchronized",
      message: "kvm1: synchronized, monitoring restarted",
      involvedObject: {
        apiVersion: "apps/v1",
        kind: "StatefulSet",
        name: "one",
        namespace: "clouds",
        uid: "an-identity",
      },
    });
  });
});
