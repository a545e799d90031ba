import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect } from "chai";
import { findCluster, waitForCluster } from "../../../../../cli/commands/quickstart/cluster";
import { planHypervisorUpdate } from "../../../../../cli/commands/quickstart/host/address";
import { isListening } from "../../../../../cli/commands/quickstart/host/host";
import { isForeignNode } from "../../../../../cli/commands/quickstart/host/k3s";
import {
  chooseHypervisorName,
  readVersion,
  StackSettings,
} from "../../../../../cli/commands/quickstart/stack";
import { findLocalNode, getLocalAddress } from "../../../../../cli/lib/kubernetes/nodes";
import { useCliWithFakeCluster } from "../../../../support/kubernetes/fakeApiServer";
import { expectRejection } from "../../../../support/mocha/errors";
import { projectRoot } from "../../../../support/projectFiles";

const buildNode = (address: string) => ({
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

describe("quickstart's cluster and stack settings", () => {
  const { operation, cluster } = useCliWithFakeCluster();
  const getExecOptions = () => ({ cwd: operation.directory, env: operation.env });

  it("accepts a cluster only if this host is one of its nodes", async () => {
    expect(await findCluster(getExecOptions()).catch(String)).to.match(/has no nodes yet/);
    cluster.objects.push(buildNode("192.0.2.77"));
    await expectRejection(findCluster(getExecOptions()), "HostIsNotANode");
    cluster.objects.push(buildNode(getLocalAddress() ?? ""));
    const [context, kubeconfig] = ["sample", operation.env["KUBECONFIG"]];
    // The settings must find the same cluster in a shell without KUBECONFIG.
    expect((await findCluster(getExecOptions()))?.settings).to.deep.equal({ context, kubeconfig });
  });

  it("waits for the default ServiceAccount, without which a new cluster rejects pods", async () => {
    const { status, ...node } = buildNode(getLocalAddress() ?? "");
    const conditions = [{ type: "Ready", status: "True" }];
    cluster.objects.push({ ...node, status: { ...status, conditions } });
    expect(await waitForCluster(getExecOptions(), 1).catch(String)).to.match(/can't run pods/);
    const metadata = { name: "default", namespace: "default" };
    cluster.objects.push({ apiVersion: "v1", kind: "ServiceAccount", metadata });
    expect((await waitForCluster(getExecOptions(), 1)).nodes).to.have.length(1);
  });

  it("detects an unreadable kubeconfig and a running kubelet, so that k3s isn't installed", async () => {
    operation.write("kubeconfig", "users: [");
    await expectRejection(findCluster(getExecOptions()), "InvalidKubeconfig");
    const host = {
      runAsRoot: () => Promise.resolve(""),
      exists: () => false,
      isListening,
    };
    const server = createServer().listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    expect(await isForeignNode(host, port)).to.equal(true);
    server.close();
    await once(server, "close");
    expect(await isForeignNode(host, port)).to.equal(false);
  });

  it("finds its node after DHCP has changed the address, but not the node of a clone", () => {
    const node = buildNode("192.0.2.77");
    const nodes = [
      { metadata: node.metadata, status: { ...node.status, nodeInfo: { machineID: "abc" } } },
    ];
    expect(findLocalNode(nodes, { machineId: "abc", hostname: "One" })).to.equal(nodes[0]);
    expect(findLocalNode(nodes, { machineId: "abc", hostname: "clone" })).to.equal(undefined);
    expect(findLocalNode(nodes, { machineId: "", hostname: "one" })).to.equal(undefined);
  });

  const open = async (config: object): Promise<StackSettings> => {
    const metadata = { name: "kube-system", uid: "id" };
    cluster.objects.push({ apiVersion: "v1", kind: "Namespace", metadata });
    operation.pulumi.backends["https://cloud"] = { quick: { resources: [] } };
    operation.write(
      "Pulumi.quick.yaml",
      JSON.stringify({ config: { "quickstart:cluster": "id", ...config } }),
    );
    const tools = { execOptions: getExecOptions(), pulumi: operation.pulumi };
    return StackSettings.open("quick", { api: await cluster.api() }, tools);
  };

  it("gives only this host's entry the new address and SSH port", async () => {
    const key = "opennebula-kubernetes:hypervisors";
    const plan = async (address: string, ports: number[]) => {
      const hypervisors = [
        { name: "kvm2", address: "192.0.2.2" },
        { name: "box", address },
      ];
      const settings = await open({ "quickstart:localHost": "box", [key]: hypervisors });
      return planHypervisorUpdate(settings, "192.0.2.9", ports);
    };
    expect(await plan("192.0.2.77", [2222])).to.deep.equal({
      [`${key}[1].address`]: "192.0.2.9",
      [`${key}[1].sshPort`]: "2222",
    });
    expect(await plan("box.example.net", [22, 2222])).to.deep.equal({});
    expect(await plan(getLocalAddress() ?? "", [22])).to.deep.equal({});
  });

  it("writes a default once, and never over the user's setting", async () => {
    const plan = async (config: object) =>
      (await open(config)).planDefault("internetProxy", [
        ["opennebula-kubernetes:internetProxy.url", "http://proxy:3128"],
      ]);
    expect(await plan({})).to.deep.equal({
      "opennebula-kubernetes:internetProxy.url": "http://proxy:3128",
      "quickstart:wrote-internetProxy": "yes",
    });
    expect(await plan({ "opennebula-kubernetes:internetProxy": { url: "x" } })).to.deep.equal({});
    expect(await plan({ "quickstart:wrote-internetProxy": "yes" })).to.deep.equal({});
  });

  it("builds and installs the version that the stack deploys", () => {
    expect(readVersion(projectRoot, "no-such-stack")).to.match(/^7\.\d+\.\d+$/);
    operation.write("Pulumi.quick.yaml", "config:\n  version: 7.2.1\n");
    expect(readVersion(operation.directory, "quick")).to.equal("7.2.1");
  });

  it("derives a valid hypervisor name from any hostname", () => {
    const hostnames = ["Box.example.net", "a", "localhost", "1234", "trailing-"];
    expect(hostnames.map((name) => chooseHypervisorName(name)).join()).to.equal(
      "box,kvm1,kvm1,kvm1,kvm1",
    );
  });

  for (const [userSetting, commands] of [
    ["", ["stack rm --yes"]],
    [
      "opennebula-kubernetes:tls: { selfSigned: {} }",
      [
        "config rm-all quickstart:cluster opennebula-kubernetes:image",
        "stack rm --yes --preserve-config",
      ],
    ],
  ] as const) {
    it(`${userSetting === "" ? "deletes" : "keeps"} a stack configuration file ${userSetting === "" ? "without" : "with"} user settings`, async () => {
      const system = { name: "kube-system", uid: "number-of-the-cluster" };
      cluster.objects.push({ apiVersion: "v1", kind: "Namespace", metadata: system });
      operation.pulumi.backends["https://cloud"] = { quick: { resources: [] } };
      const managed = `quickstart:cluster: ${system.uid}\n  opennebula-kubernetes:image: { reference: "one:1" }`;
      operation.write("Pulumi.quick.yaml", `config:\n  ${managed}\n  ${userSetting}\n`);
      const tools = {
        execOptions: getExecOptions(),
        pulumi: operation.pulumi,
        say: () => undefined,
      };
      const settings = await StackSettings.find("quick", { api: await cluster.api() }, tools);
      const [commandsRun, ask] = [[] as string[], operation.pulumi.query.bind(operation.pulumi)];
      operation.pulumi.query = (words, ...rest) => {
        commandsRun.push(words.join(" "));
        return ask(words, ...rest);
      };
      const note = await settings?.remove();
      expect(commandsRun).to.deep.equal(commands.map((command) => `${command} --stack quick`));
      expect(note).to.match(userSetting === "" ? /^$/ : /Pulumi\.quick\.yaml was kept/);
    });
  }
});
