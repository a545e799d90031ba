import { expect } from "chai";
import { externalServers } from "../../../../../components/externalServers";
import { policySpec } from "../../../../../components/network/policy/networkPolicy";
import type { Access, OpenNebulaArgs, PowerControl } from "../../../../../index";
import { settingsOf } from "../../../../support/podParts";
import { sampleKeys } from "../../../../support/sampleKeys";
import { valueOf } from "../../../../support/settle";

const hypervisorRanges = ["198.51.100.0/24"];

/** What the pods may connect to, in a line for each rule: "where: which ports". */
async function waysOut(access: Access, args: Partial<OpenNebulaArgs> = {}): Promise<string[]> {
  const settings = settingsOf({ ...args, access });
  const spec = await valueOf(policySpec(settings, externalServers(settings)));
  return (spec.egress ?? []).map(({ to, ports }) => {
    const places = to?.map(({ ipBlock, namespaceSelector }) => {
      const labels = Object.values(namespaceSelector?.matchLabels ?? {});
      return ipBlock?.cidr ?? labels[0] ?? "own pods";
    });
    const numbers = ports?.map(({ port, endPort, protocol }) =>
      [port, ...(endPort === undefined ? [] : ["to", endPort]), protocol].join(" "),
    );
    return `${places?.join(", ") ?? "everywhere"}: ${numbers?.join(", ") ?? "all ports"}`;
  });
}

const always = [
  "own pods: all ports",
  "everywhere: 53 UDP, 53 TCP, 5353 UDP, 5353 TCP",
  "198.51.100.0/24: 22 TCP, 5900 to 65535 TCP",
];

const sftp = {
  host: "192.0.2.22",
  user: "backup",
  path: "/srv/one",
  privateKey: sampleKeys.openssh.privateKey,
  hostKey: "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIGtleS1vZi1rdm0yLmV4YW1wbGUubmV0LWluLWRvY3Mt",
};
const s3 = { bucket: "one-backups", accessKeyId: "id", secretAccessKey: "key" };
const minio = { ...s3, endpoint: "http://[2001:db8::5]:9000" };
const several = { replicas: 3, storage: { datastores: { accessMode: "ReadWriteMany" } } } as const;
const databaseAt = (host: string, port?: number): Partial<OpenNebulaArgs> => ({
  database: { host, existingSecret: "db", ...(port === undefined ? {} : { port }) },
  clusterDomain: "k8s.example",
});
const controlled = (...controls: PowerControl[]): Partial<OpenNebulaArgs> => ({
  recovery: {},
  hypervisors: controls.map((powerControl, index) => ({ name: `kvm${index + 1}`, powerControl })),
});
const plug = { ip: "192.0.2.30", plug: "1" };
const inService = ["everywhere: 3306 TCP", "data: all ports"];

describe("where the pods may go", () => {
  it("is everywhere, unless it is said", async () => {
    expect(await waysOut({ hypervisorRanges })).to.deep.equal([]);
  });

  it("is every hypervisor's SSH and consoles where no ranges are named", async () => {
    expect(await waysOut({ destinations: [] })).to.include("everywhere: 22 TCP, 5900 to 65535 TCP");
  });

  it("is what is declared, beside what a front-end can't do without", async () => {
    const destinations = [{ range: "0.0.0.0/0", ports: [443] }, { range: "2001:db8::/32" }];
    expect(await waysOut({ hypervisorRanges, destinations })).to.deep.equal([
      ...always,
      "0.0.0.0/0: 443 TCP",
      "2001:db8::/32: all ports",
    ]);
  });

  // The pods of a Service may have another port than the Service.
  for (const [title, args, ...ways] of [
    ["what a front-end can't do without", {}],
    [
      "the API server, which knows who leads",
      several,
      "everywhere: 443 TCP, 6443 TCP, 8443 TCP, 16443 TCP",
    ],
    [
      "the proxy by which OpenNebula reaches marketplaces",
      { internetProxy: { url: "http://192.0.2.8:3128" } },
      "192.0.2.8/32: 3128 TCP",
    ],
    ["a database by its address", databaseAt("192.0.2.5"), "192.0.2.5/32: 3306 TCP"],
    ["a database by its name", databaseAt("db.example.net", 3307), "everywhere: 3307 TCP"],
    ["a database of a Service", databaseAt("db.data.svc"), ...inService],
    ["the same in full", databaseAt("db.data.svc.k8s.example"), ...inService],
    ["one that only looks so", databaseAt("db.data.svc.example.net"), "everywhere: 3306 TCP"],
    ["Amazon's buckets", { backup: { repository: { s3 } } }, "everywhere: 443 TCP"],
    ["a bucket", { backup: { repository: { s3: minio } } }, "2001:db8::5/128: 9000 TCP"],
    [
      "a bucket that a ServiceAccount may use, and who says so",
      { backup: { repository: { s3: { bucket: "one", existingServiceAccount: "a" } } } },
      "everywhere: 443 TCP",
      "everywhere: 443 TCP",
      "169.254.170.23/32: 80 TCP",
      "fd00:ec2::23/128: 80 TCP",
    ],
    [
      "each power control, by its own protocol",
      controlled(
        { redfish: "https://192.0.2.31" },
        { ipmi: "192.0.2.32" },
        { agent: "fence_apc_snmp", options: plug },
        { agent: "fence_netio", options: { ...plug, ip: "192.0.2.33", ipport: "1234" } },
        { agent: "fence_apc", options: { ...plug, ip: "192.0.2.34" } },
      ),
      ...["192.0.2.31/32: 443 TCP", "192.0.2.32/32: 623 UDP", "192.0.2.30/32: 161 UDP"],
      "192.0.2.33/32: 1234 TCP",
      ...[22, 23, 80, 443].map((port) => `192.0.2.34/32: ${port} TCP`),
    ],
    ["a folder by SFTP", { backup: { repository: { sftp } } }, "192.0.2.22/32: 22 TCP"],
  ] as const) {
    it(`is ${title}`, async () => {
      const found = await waysOut({ hypervisorRanges, destinations: [] }, args);
      expect(found).to.deep.equal([...always, ...ways]);
    });
  }
});
