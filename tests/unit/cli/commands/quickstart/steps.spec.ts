import { spawn } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { expect } from "chai";
import { checkFirewall } from "../../../../../cli/commands/quickstart/host/firewall";
import { Host, getMissingDiskGiB } from "../../../../../cli/commands/quickstart/host/host";
import {
  type NetworkRecord,
  stopNetwork,
  findFreeSubnet,
  parseNetworkXml,
  startNetwork,
} from "../../../../../cli/commands/quickstart/host/network";
import {
  addAuthorizedKey,
  removeAuthorizedKey,
  hasAuthorizedKey,
} from "../../../../../cli/commands/quickstart/host/ssh";
import { waitForNamespaceDeletion } from "../../../../../cli/commands/quickstart/resources";
import { StackSettings } from "../../../../../cli/commands/quickstart/stack";
import { waitForLock } from "../../../../../cli/commands/quickstart/subcommand";
import { removeMonitoringProbes } from "../../../../../cli/commands/quickstart/teardown";
import type { Node } from "../../../../../cli/lib/kubernetes/kinds";
import { getLocalAddress } from "../../../../../cli/lib/kubernetes/nodes";
import { ProcessRunner } from "../../../../../cli/lib/pulumi/cli/subprocess";
import { useCliWithFakeCluster } from "../../../../support/kubernetes/fakeApiServer";
import { expectRejection } from "../../../../support/mocha/errors";
import { useTools } from "../../../../support/mocha/tools";
import { createTempDir } from "../../../../support/util/tempDir";

const buildNode = (address: string): Node => ({
  apiVersion: "v1",
  kind: "Node",
  metadata: { name: "one" },
  status: {
    addresses: [
      {
        type: "InternalIP",
        address,
      },
    ],
  },
});

describe("quickstart steps", () => {
  useTools("bash");
  const { operation, cluster } = useCliWithFakeCluster();
  const getExecOptions = () => ({ cwd: operation.directory, env: operation.env });

  it("computes the missing disk space, including the 5% that k3s keeps free", () => {
    const disk = (free: number, size: number) => () => ({
      bsize: 4096,
      bavail: free * 2 ** 18,
      blocks: size * 2 ** 18,
    });
    expect(getMissingDiskGiB("/", disk(4, 40))).to.equal(4);
    expect(getMissingDiskGiB("/", disk(8, 40))).to.equal(0);
  });

  it("suggests the firewall rule that lets pods reach this host", async () => {
    const address = getLocalAddress() ?? "";
    const node = { ...buildNode(address), spec: { podCIDR: "10.42.0.0/24" } };
    cluster.objects.push({
      apiVersion: "discovery.k8s.io/v1",
      kind: "EndpointSlice",
      metadata: {
        name: "kubernetes",
        namespace: "default",
      },
      endpoints: [{ addresses: [address] }],
      ports: [{ port: 6443 }],
    });
    const host = new Host(new ProcessRunner({ cwd: ".", env: process.env }));
    host.hasCommand = () => false;
    const api = await cluster.api();
    const login = { kubeconfig: {}, context: "", server: "" };
    const probe = (closed: string, sshPort = 22) => {
      cluster.logs.set("opennebula-quickstart-ports", `closed:${closed}\n`);
      const localCluster = { api, node, nodes: [node], login, settings: {} };
      return checkFirewall(localCluster, "one:1", host, sshPort).finally(
        () => void cluster.objects.pop(),
      );
    };
    await probe("");
    expect(await probe("22 6443").catch(String)).to.match(
      /port 22 and 6443 of this host.*\n.* -s 10\.42\.0\.0\/24 -p tcp -m multiport --dports 22,6443 -j ACCEPT/,
    );
    host.hasCommand = (command) => command === "nft";
    host.runAsRoot = () =>
      Promise.resolve("table inet own {\n chain in {\n  type filter hook input priority filter;");
    expect(await probe("22").catch(String)).to.match(
      /\n {2}nft insert rule inet own in ip saddr 10\.42\.0\.0\/24 tcp dport '\{ 22,6443 \}' accept\n.*after a reboot/,
    );
    expect(await probe("2222", 2222).catch(String)).to.contain("{ 2222,6443 }");
    host.hasCommand = (command) => ["nft", "firewall-cmd"].includes(command);
    host.runAsRoot = () => Promise.resolve("running");
    expect(await probe("22").catch(String)).to.match(
      /\n {2}firewall-cmd --permanent --zone=trusted --add-source=10\.42\.0\.0\/24 && firewall-cmd --reload$/,
    );
  });

  it("adds and removes only the enrollment key in authorized_keys", async () => {
    const file = join(createTempDir(), ".ssh", "authorized_keys");
    const host = new Host(new ProcessRunner({ cwd: ".", env: process.env }));
    const [enrollmentKey, other] = [
      "ssh-ed25519 AAAA+b/c opennebula-kubernetes",
      "ssh-ed25519 BBBB me",
    ];
    host.runAsRoot = (command, ...args) => host.shell.output(command, ...args);
    expect(await hasAuthorizedKey(enrollmentKey, host, file)).to.equal(false);
    await removeAuthorizedKey(enrollmentKey, host, file);
    mkdirSync(join(file, ".."));
    writeFileSync(file, other);
    await addAuthorizedKey(enrollmentKey, host, file);
    expect(await hasAuthorizedKey(enrollmentKey, host, file)).to.equal(true);
    expect(readFileSync(file, "utf8")).to.equal(`${other}\n${enrollmentKey}\n`);
    await removeAuthorizedKey(enrollmentKey, host, file);
    expect(readFileSync(file, "utf8")).to.equal(`${other}\n`);
  });

  it("deletes OpenNebula's probes and their database, unless another front-end uses them", async () => {
    const directory = createTempDir();
    for (const name of ["one", "one_db", "mine"]) {
      mkdirSync(join(directory, name));
    }
    const listRemaining = () =>
      ["one", "one_db", "mine"].filter((name) => existsSync(join(directory, name)));
    const env = { ...process.env, PATH: `${directory}:${process.env["PATH"] ?? ""}` };
    const host = new Host(new ProcessRunner({ cwd: directory, env }));
    host.runAsRoot = (command, ...args) => host.shell.output(command, ...args);
    // Exit codes of `pgrep`: a match, a fatal error, no match.
    for (const [code, expected] of [
      [0, ["one", "one_db", "mine"]],
      [3, ["one", "one_db", "mine"]],
      [1, ["mine"]],
    ] as const) {
      writeFileSync(join(directory, "pgrep"), `#!/bin/sh\nexit ${code}\n`, { mode: 0o755 });
      await removeMonitoringProbes(host, directory);
      expect(listRemaining()).to.deep.equal(expected);
    }
  });

  it("parses the bridge and gateway of a libvirt network", () => {
    const xml =
      "<network><bridge name='virbr0' stp='on'/><ip address='192.168.122.1' netmask='255.255.255.0'>";
    expect(parseNetworkXml(xml)).to.deep.equal({ bridge: "virbr0", gateway: "192.168.122.1" });
    expect(() => parseNetworkXml("<network/>")).to.throw(/has no bridge/);
  });

  /** Fakes libvirt with its default network. A network whose XML matches `fails` can't start. */
  const createFakeLibvirt = (fails: RegExp) => {
    const [host, active, defined] = [
      new Host(new ProcessRunner({ cwd: ".", env: {} })),
      new Set<string>(),
      new Map([["default", "<ip address='192.168.122.1'"]]),
    ];
    const autostarted = new Set<string>();
    // The host has no routes.
    host.shell.output = () => Promise.resolve("");
    host.runAsRoot = async (command, ...args) => {
      if (command === "bash") defined.set("opennebula", args.at(-1) ?? "");
      const [subcommand, name = ""] = [args[0], args.at(-1)];
      const xml = defined.get(name) ?? "";
      if (subcommand === "net-start" && fails.test(xml)) throw new Error("already in use");
      if (subcommand === "net-start") active.add(name);
      if (subcommand === "net-autostart") autostarted.add(name);
      if (subcommand === "net-destroy") active.delete(name);
      if (subcommand === "net-undefine") defined.delete(name);
      if (subcommand === "net-list") return [...active].join("\n");
      return Promise.resolve(subcommand === "net-dumpxml" ? `<bridge name='lo'/>${xml}` : "");
    };
    return { host, active, defined, autostarted };
  };

  it("starts the default network, or a dedicated one if that can't start or has other VMs", async () => {
    for (const [fails, links, expected] of [
      [/nothing/, [], "default"],
      [/192\.168\.122/, [], "opennebula"],
      [/192\.168\.122|dns enable='yes'/, [], "opennebula"],
      [/nothing/, ["vnet0"], "opennebula"],
    ] as const) {
      const { host, active, defined } = createFakeLibvirt(fails);
      if (links.length > 0) active.add("default");
      host.listBridgePorts = () => [...links];
      const before = [...active];
      const chosen: NetworkRecord[] = [];
      const start = () =>
        startNetwork(host, chosen.at(-1), (record) => Promise.resolve(void chosen.push(record)));
      const network = await start();
      expect(await start()).to.deep.equal(network);
      expect(chosen.at(-1)).to.deep.equal({ name: expected, isStarted: true });
      expect(defined.get(expected)).to.contain(network.gateway);
      host.listBridgePorts = () => [];
      await stopNetwork(host, { name: expected, isStarted: true });
      expect([...active]).to.deep.equal(before);
      expect([...defined.keys()]).to.deep.equal(["default"]);
    }
    expect(findFreeSubnet("192.168.123.0/24 dev virbr0\n")).to.equal("192.168.124");
  });

  it("enables autostart for a running network, and restarts the recorded network", async () => {
    const { host, active, defined, autostarted } = createFakeLibvirt(/nothing/);
    active.add("default");
    await startNetwork(host, undefined, () => Promise.resolve());
    expect([...autostarted]).to.deep.equal(["default"]);
    defined.set("opennebula", "<ip address='192.168.123.1'");
    await startNetwork(host, { name: "opennebula", isStarted: true }, () => Promise.resolve());
    expect([...active]).to.deep.equal(["default", "opennebula"]);
  });

  it("waits for a running `up`, and releases the lock of a killed one", async () => {
    const [directory, logged] = [createTempDir(), [] as string[]];
    const locks = join(directory, ".pulumi", "locks", "organization", "cloud", "quick");
    const writeLock = (pid: number | undefined) => {
      writeFileSync(join(locks, "1.json"), JSON.stringify({ pid, hostname: hostname() }));
    };
    const tools = {
      execOptions: { cwd: directory, env: {} },
      log: (text: string) => void logged.push(text),
    };
    let released = 0;
    const wait = () => waitForLock("quick", tools, () => Promise.resolve((released += 1)));
    await wait();
    mkdirSync(locks, { recursive: true });
    const program = join(directory, "pulumi");
    symlinkSync("/bin/sleep", program);
    const other = spawn(program, ["0.2"]);
    writeLock(other.pid);
    await wait();
    expect([released, logged.length]).to.deep.equal([1, 1]);
    await waitForLock("another", tools, () =>
      Promise.reject(new Error("released another stack's lock")),
    );
  });

  it("rejects a deployed stack that quickstart didn't create", async () => {
    const system = { name: "kube-system", uid: "number-of-the-cluster" };
    cluster.objects.push({ apiVersion: "v1", kind: "Namespace", metadata: system });
    const api = await cluster.api();
    const resources = [{ type: "kubernetes:core/v1:Service", urn: "urn:x::one" }];
    operation.pulumi.backends["https://cloud"] = { live: { resources } };
    const tools = { execOptions: getExecOptions(), pulumi: operation.pulumi, log: () => undefined };
    const opened = StackSettings.open("live", { api }, tools);
    await expectRejection(opened, "StackNotManaged");
    // The check also works before k3s is installed.
    const checked = StackSettings.checkOwnership("live", undefined, tools);
    await expectRejection(checked, "StackNotManaged");
    expect(await StackSettings.find("live", { api }, tools)).to.equal(undefined);
  });

  it("detects that the configured image differs from the deployed one", async () => {
    const system = { name: "kube-system", uid: "number-of-the-cluster" };
    cluster.objects.push({ apiVersion: "v1", kind: "Namespace", metadata: system });
    const containers = [{ name: "oned", image: "one:1" }];
    cluster.objects.push({
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      spec: { template: { spec: { containers } } },
      metadata: {
        name: "quick",
        namespace: "quick",
      },
    });
    operation.pulumi.backends["https://cloud"] = { quick: { resources: [] } };
    const tools = { execOptions: getExecOptions(), pulumi: operation.pulumi, log: () => undefined };
    const api = await cluster.api();
    const settingsWith = async (image: string) => {
      const config = `quickstart:cluster: ${system.uid}\n  opennebula-kubernetes:image: { reference: "${image}" }\n`;
      writeFileSync(join(operation.directory, "Pulumi.quick.yaml"), `config:\n  ${config}`);
      return StackSettings.find("quick", { api }, tools);
    };
    const settings = await settingsWith("one:1");
    expect(await settings?.isDeployed(api)).to.equal(true);
    expect(await (await settingsWith("one:2"))?.isDeployed(api)).to.equal(false);
  });

  it("waits until the namespace has terminated", async () => {
    const [api, metadata] = [await cluster.api(), { name: "quick" }];
    const terminating = { apiVersion: "v1", kind: "Namespace", metadata };
    cluster.objects.push({ ...terminating, status: { phase: "Terminating" } });
    const wait = waitForNamespaceDeletion(api, { namespace: "quick" }, 0.1);
    expect(await wait.catch(String)).to.match(/namespace quick is still terminating/);
    cluster.objects.splice(0);
    await waitForNamespaceDeletion(api, { namespace: "quick" });
  });
});
