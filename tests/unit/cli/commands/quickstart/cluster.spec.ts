import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { expect } from "chai";
import { findCluster } from "../../../../../cli/commands/quickstart/cluster";
import { listens } from "../../../../../cli/commands/quickstart/host/host";
import { isForeignNode } from "../../../../../cli/commands/quickstart/host/k3s";
import { planHypervisorUpdate } from "../../../../../cli/commands/quickstart/host/nodeAddress";
import {
  chooseHypervisorName,
  readVersion,
  StackSettings,
} from "../../../../../cli/commands/quickstart/settings";
import { findLocalNode } from "../../../../../cli/lib/kubernetes/hostIdentity";
import { ownAddress } from "../../../../../cli/lib/kubernetes/localNode";
import { operationOnCluster } from "../../../../support/apiStub";
import { projectFolder } from "../../../../support/projectFiles";

const nodeAt = (address: string) => ({
  ...{ apiVersion: "v1", kind: "Node", metadata: { name: "one" } },
  status: { addresses: [{ type: "InternalIP", address }] },
});

describe("the cluster of quickstart", () => {
  const { operation, cluster } = operationOnCluster();
  const place = () => ({ folder: operation.folder, env: operation.env });

  it("takes a cluster only if this machine is one of its nodes", async () => {
    // Nobody knows what is in it, so it isn't taken for a new one.
    expect(await findCluster(place()).catch(String)).to.match(/has no nodes yet/);
    cluster.objects.push(nodeAt("192.0.2.77"));
    expect(await findCluster(place()).catch(String)).to.match(/This machine is no node of/);
    cluster.objects.push(nodeAt(ownAddress() ?? ""));
    const [context, kubeconfig] = ["sample", operation.env["KUBECONFIG"]];
    // Another terminal, without the variable, finds the same cluster.
    expect((await findCluster(place()))?.settings).to.deep.equal({ context, kubeconfig });
  });

  it("makes no cluster where a kubeconfig can't be read, or a kubelet runs already", async () => {
    operation.write("kubeconfig", "users: [");
    expect(await findCluster(place()).catch(String)).to.match(/^Failure: .*can't be read as a/);
    const host = { asRoot: () => Promise.resolve(""), exists: () => false, listens };
    const server = createServer().listen(0, "127.0.0.1");
    await once(server, "listening");
    const { port } = server.address() as AddressInfo;
    expect(await isForeignNode(host, port)).to.equal(true);
    server.close();
    await once(server, "close");
    expect(await isForeignNode(host, port)).to.equal(false);
  });

  it("finds its node after DHCP has changed the address, but not the node of a clone", () => {
    const node = nodeAt("192.0.2.77");
    const nodes = [{ ...node, status: { ...node.status, nodeInfo: { machineID: "abc" } } }];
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
    const tools = { place: place(), pulumi: operation.pulumi };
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
    expect(await plan(ownAddress() ?? "", [22])).to.deep.equal({});
  });

  it("writes a default once, and never over the user's setting", async () => {
    const plan = async (config: object) =>
      (await open(config)).planDefault("internetProxy", [["url", "http://proxy:3128"]]);
    expect(await plan({})).to.deep.equal({
      "opennebula-kubernetes:internetProxy.url": "http://proxy:3128",
      "quickstart:wrote-internetProxy": "yes",
    });
    expect(await plan({ "opennebula-kubernetes:internetProxy": { url: "x" } })).to.deep.equal({});
    expect(await plan({ "quickstart:wrote-internetProxy": "yes" })).to.deep.equal({});
  });

  it("builds and installs the version that the stack deploys", () => {
    expect(readVersion(projectFolder, "no-such-stack")).to.match(/^7\.\d+\.\d+$/);
    operation.write("Pulumi.quick.yaml", "config:\n  version: 7.2.1\n");
    expect(readVersion(operation.folder, "quick")).to.equal("7.2.1");
  });

  it("derives a valid hypervisor name from any hostname", () => {
    const hostnames = ["Box.example.net", "a", "localhost", "1234", "trailing-"];
    expect(hostnames.map((name) => chooseHypervisorName(name)).join()).to.equal(
      "box,kvm1,kvm1,kvm1,kvm1",
    );
  });

  for (const [more, commands] of [
    ["", ["stack rm --yes"]],
    [
      "opennebula-kubernetes:tls: { selfSigned: {} }",
      [
        "config rm-all quickstart:cluster opennebula-kubernetes:image",
        "stack rm --yes --preserve-config",
      ],
    ],
  ] as const) {
    it(`deletes the stack's file ${more === "" ? "" : "unless it has settings of a person"}`, async () => {
      const system = { name: "kube-system", uid: "number-of-the-cluster" };
      cluster.objects.push({ apiVersion: "v1", kind: "Namespace", metadata: system });
      operation.pulumi.backends["https://cloud"] = { quick: { resources: [] } };
      const own = `quickstart:cluster: ${system.uid}\n  opennebula-kubernetes:image: { reference: "one:1" }`;
      operation.write("Pulumi.quick.yaml", `config:\n  ${own}\n  ${more}\n`);
      const tools = { place: place(), pulumi: operation.pulumi, say: () => undefined };
      const settings = await StackSettings.made("quick", { api: await cluster.api() }, tools);
      const [asked, ask] = [[] as string[], operation.pulumi.ask.bind(operation.pulumi)];
      operation.pulumi.ask = (words, ...rest) => {
        asked.push(words.join(" "));
        return ask(words, ...rest);
      };
      const said = await settings?.remove();
      expect(asked).to.deep.equal(commands.map((one) => `${one} --stack quick`));
      expect(said).to.equal(more === "" ? "" : " Pulumi.quick.yaml stays with your settings.");
    });
  }
});
