import { expect } from "chai";
import { listExternalServers } from "../../../../../components/externalServers";
import { buildNetworkPolicySpec } from "../../../../../components/network/policy/networkPolicy";
import type { Access, OpenNebulaArgs, PowerControl } from "../../../../../index";
import { resolveTestSettings } from "../../../../support/pulumi/frontEndPod";
import { resolveOutput } from "../../../../support/pulumi/sdkInternals";
import { sampleKeys } from "../../../../support/util/sampleKeys";

const hypervisorRanges = ["198.51.100.0/24"];

/** Formats each egress rule as "destinations: ports". */
async function formatEgressRules(
  access: Access,
  args: Partial<OpenNebulaArgs> = {},
): Promise<string[]> {
  const settings = resolveTestSettings({ ...args, access });
  const spec = await resolveOutput(buildNetworkPolicySpec(settings, listExternalServers(settings)));
  return (spec.egress ?? []).map(({ to, ports }) => {
    const targets = to?.map(({ ipBlock, namespaceSelector }) => {
      const labels = Object.values(namespaceSelector?.matchLabels ?? {});
      return ipBlock?.cidr ?? labels[0] ?? "own pods";
    });
    const numbers = ports?.map(({ port, endPort, protocol }) =>
      [port, ...(endPort === undefined ? [] : ["to", endPort]), protocol].join(" "),
    );
    return `${targets?.join(", ") ?? "everywhere"}: ${numbers?.join(", ") ?? "all ports"}`;
  });
}

const requiredRules = [
  "own pods: all ports",
  "everywhere: 53 UDP, 53 TCP, 5353 UDP, 5353 TCP",
  "198.51.100.0/24: 22 TCP, 5900 TCP",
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
const replicated = {
  replicas: 3,
  storage: { datastores: { accessMode: "ReadWriteMany" } },
} as const;
const withDatabase = (host: string, port?: number): Partial<OpenNebulaArgs> => ({
  database: { host, existingSecret: "db", ...(port === undefined ? {} : { port }) },
  clusterDomain: "k8s.example",
});
const withFencing = (...devices: PowerControl[]): Partial<OpenNebulaArgs> => ({
  recovery: {},
  hypervisors: devices.map((powerControl, index) => ({ name: `kvm${index + 1}`, powerControl })),
});
const plug = { ip: "192.0.2.30", plug: "1" };
const serviceRules = ["everywhere: 3306 TCP", "data: all ports"];

describe("the egress rules of the NetworkPolicy", () => {
  it("are absent without `access.destinations`", async () => {
    expect(await formatEgressRules({ hypervisorRanges })).to.deep.equal([]);
  });

  it("allow SSH and the probe of VM failover at any address without `hypervisorRanges`", async () => {
    expect(await formatEgressRules({ destinations: [] })).to.include(
      "everywhere: 22 TCP, 5900 TCP",
    );
  });

  it("allow the declared destinations in addition to the required ones", async () => {
    const destinations = [{ range: "0.0.0.0/0", ports: [443] }, { range: "2001:db8::/32" }];
    expect(await formatEgressRules({ hypervisorRanges, destinations })).to.deep.equal([
      ...requiredRules,
      "0.0.0.0/0: 443 TCP",
      "2001:db8::/32: all ports",
    ]);
  });

  // The target port of a Service may differ from its port, so its whole namespace is allowed.
  for (const [title, args, ...expected] of [
    ["only the required destinations by default", {}],
    [
      "the API server, for the leader lookup of replicas",
      replicated,
      "everywhere: 443 TCP, 6443 TCP, 8443 TCP, 16443 TCP",
    ],
    [
      "the HTTP proxy for marketplaces",
      { internetProxy: { url: "http://192.0.2.8:3128" } },
      "192.0.2.8/32: 3128 TCP",
    ],
    ["a database by IP address", withDatabase("192.0.2.5"), "192.0.2.5/32: 3306 TCP"],
    ["a database by DNS name", withDatabase("db.example.net", 3307), "everywhere: 3307 TCP"],
    ["a database behind a Service", withDatabase("db.data.svc"), ...serviceRules],
    [
      "a database behind a fully qualified Service name",
      withDatabase("db.data.svc.k8s.example"),
      ...serviceRules,
    ],
    [
      "only the port for a name that merely resembles a Service",
      withDatabase("db.data.svc.example.net"),
      "everywhere: 3306 TCP",
    ],
    ["Amazon S3", { backup: { repository: { s3 } } }, "everywhere: 443 TCP"],
    [
      "a custom S3 endpoint",
      { backup: { repository: { s3: minio } } },
      "2001:db8::5/128: 9000 TCP",
    ],
    [
      "S3 and the credential servers for a ServiceAccount",
      { backup: { repository: { s3: { bucket: "one", existingServiceAccount: "a" } } } },
      "everywhere: 443 TCP",
      "everywhere: 443 TCP",
      "169.254.170.23/32: 80 TCP",
      "fd00:ec2::23/128: 80 TCP",
    ],
    [
      "each fencing device, with its protocol",
      withFencing(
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
    ["an SFTP server", { backup: { repository: { sftp } } }, "192.0.2.22/32: 22 TCP"],
  ] as const) {
    it(`allow ${title}`, async () => {
      const rules = await formatEgressRules({ hypervisorRanges, destinations: [] }, args);
      expect(rules).to.deep.equal([...requiredRules, ...expected]);
    });
  }
});
