import { expect } from "chai";
import {
  HostMaintenanceHarness,
  type MaintenanceVm,
} from "../../../../support/hosts/hostMaintenance";
import { runRuby } from "../../../../support/scripts/ruby";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

const ids = (...numbers: number[]): string => numbers.map((id) => `<ID>${id}</ID>`).join("");
const cluster = (id: number, networks: string, datastores: string): string =>
  `<CLUSTER>${ids(id)}<VNETS>${networks}</VNETS><DATASTORES>${datastores}</DATASTORES></CLUSTER>`;
const clusters = cluster(0, ids(5, 6), ids(1)) + cluster(1, ids(6, 7), ids(1, 2));
const nic = (network: number): string => `<NIC><NETWORK_ID>${network}</NETWORK_ID></NIC>`;
const disk = (datastore: number): string =>
  `<DISK><DATASTORE_ID>${datastore}</DATASTORE_ID><SIZE>1</SIZE></DISK>`;

const pciType = "<VENDOR>10de</VENDOR><DEVICE>2236</DEVICE>";
const device = (vm: number): string => `<PCI>${pciType}<VMID>${vm}</VMID></PCI>`;
const off = { state: 8, sub: 0 };
const hostPassthrough = "<CPU_MODEL><MODEL>host-passthrough</MODEL></CPU_MODEL>";

/** VMs on one host, each with the reason why it can't migrate. VMs without a reason can migrate. */
const cases: readonly (readonly [Partial<MaintenanceVm>, string?])[] = [
  [{}],
  [{ template: "<PCI><SHORT_ADDRESS>01:00.0</SHORT_ADDRESS></PCI>" }, "has the PCI device 01:00.0"],
  [{ template: "<TOPOLOGY><PIN_POLICY>CORE</PIN_POLICY></TOPOLOGY>" }, "has its CPUs pinned"],
  [{ memory: 9000 }, "needs 9000 MB of memory, which no other host has free"],
  [{ cpu: 8 }, "needs 8.0 CPUs, which no other host has free"],
  [
    { template: "<DISK><SIZE>20000</SIZE></DISK>" },
    "has 20000 MB of local disks, for which no other host has enough free space",
  ],
  [
    { requires: 'CLUSTER_ID = 0 &amp; NAME = "kvm1"' },
    "has scheduling requirements that no other host meets",
  ],
  [{ sub: 16 }, "is in a state that requires `onevm recover`"],
  [
    { requires: `${"(".repeat(4000)}ID = 7${")".repeat(4000)}` },
    `has scheduling requirements that can't be parsed: ${"(".repeat(200)}…`,
  ],
  [
    { template: nic(8) },
    "needs network 8, which is in no cluster: add it with `onecluster addvnet CLUSTER 8`",
  ],
  [
    { template: nic(5) + disk(3) },
    "needs datastore 3, which is in no cluster: add it with `onecluster adddatastore CLUSTER 3`",
  ],
  [{ template: nic(5) + disk(2) }, "has networks and disks that are not all in one cluster"],
  [
    { datastore: 9 },
    "has its disks in the deleted datastore 9: assign another one with `onevm migrate 12 HOST DATASTORE`",
  ],
  [
    { template: hostPassthrough },
    "uses its host's CPU model (CPU_MODEL), which no other host has; power it off to migrate it",
  ],
  [{ template: hostPassthrough, ...off }],
  // PCI devices also count for powered-off VMs. The larger VM gets the only free device.
  [{ template: `<PCI>${pciType}</PCI>`, ...off, memory: 2 }],
  [{ template: `<PCI>${pciType}</PCI>`, ...off }, "needs a PCI device that no other host has free"],
];

describe("A VM on a host that is being drained", () => {
  const cloud = new HostMaintenanceHarness();
  const toVmsById = (vms: readonly Partial<MaintenanceVm>[]): Record<string, MaintenanceVm> =>
    Object.fromEntries(vms.map((vm, id) => [id, { host: "kvm1", memory: 1, ...vm }]));

  it("is reported with the reason if it can't migrate, before any migration starts", async () => {
    const others = { processor: "Epyc", devices: device(7) + device(-1) };
    const hosts = { kvm1: {}, kvm2: others, kvm3: { processor: "Epyc", cluster: 1 } };
    const vms = toVmsById(cases.map(([vm]) => vm));
    const { code, lines, changes } = await cloud.maintain("drain kvm1", vms, hosts, {
      clusters,
    });
    expect([code, changes]).to.deep.equal([1, []]);
    expect(lines).to.have.members(
      cases.flatMap(([, reason], id) =>
        reason === undefined ? [] : [`kvm1: ${id} (vm${id}) can't be migrated: it ${reason}`],
      ),
    );
  });

  it("migrates only to a cluster that currently has its networks and datastores", async () => {
    const staleRequirements =
      "<AUTOMATIC_REQUIREMENTS>(CLUSTER_ID = 0) &amp; !(ID = 1)</AUTOMATIC_REQUIREMENTS>";
    const templates = ["", nic(6) + disk(1), nic(5) + disk(1), nic(6) + staleRequirements];
    // kvm2 has less free capacity than kvm3.
    const vms = { ...toVmsById(templates.map((template) => ({ template }))), 99: { host: "kvm2" } };
    const hosts = { kvm1: {}, kvm2: {}, kvm3: { cluster: 1 } };
    const { lines, changes } = await cloud.maintain("drain kvm1", vms, hosts, { clusters });
    const moves = changes.filter((call) => call.startsWith("migrate"));
    expect(moves, lines.join("\n")).to.have.members(
      ["kvm3", "kvm3", "kvm2", "kvm3"].map((host, id) => `migrate ${id} to ${host} while it runs`),
    );
    const separateCluster = await cloud.maintain(
      "drain kvm1",
      { 1: { host: "kvm1", template: nic(5) } },
      { kvm1: {}, kvm3: { cluster: 1 } },
      { clusters },
    );
    expect(separateCluster.lines).to.deep.equal([
      "kvm1: 1 (vm1) can't be migrated: it has networks or disks that aren't in the cluster of any other host",
    ]);
  });

  const role = (name: string, vms: string, more = ""): string =>
    `<ROLE><NAME>${name}</NAME><VMS>${vms}</VMS>${more}</ROLE>`;
  const group = (roles: string, rules = ""): string =>
    `<VM_GROUP><ROLES>${roles}</ROLES><TEMPLATE>${rules}</TEMPLATE></VM_GROUP>`;
  const both = role("web", "1") + role("db", "2");
  for (const [rule, groups, targets] of [
    [
      "VM anti-affinity within a role",
      group(role("db", "1,2,4", "<POLICY>ANTI_AFFINED</POLICY>")),
      [],
    ],
    ["role anti-affinity", group(both, "<ANTI_AFFINED>web, db</ANTI_AFFINED>"), ["kvm3", "kvm2"]],
    ["role affinity", group(both, "<AFFINED>web,db</AFFINED>"), ["kvm3", "kvm3"]],
    ["host affinity", group(role("db", "1,2", "<HOST_AFFINED>2</HOST_AFFINED>")), ["kvm3", "kvm3"]],
    [
      "host anti-affinity",
      group(role("db", "1,2", "<HOST_ANTI_AFFINED>1</HOST_ANTI_AFFINED>")),
      ["kvm3", "kvm3"],
    ],
  ] as const) {
    it(`respects the VM group rule: ${rule}`, async () => {
      const vms = { 1: { host: "kvm1" }, 2: { host: "kvm1" }, 4: { host: "kvm2" } };
      const { lines, changes } = await cloud.maintain("drain kvm1", vms, undefined, {
        groups,
      });
      // OpenNebula lists the newest VM first.
      expect(changes.filter((call) => call.startsWith("migrate"))).to.deep.equal(
        targets.map((host, index) => `migrate ${2 - index} to ${host} while it runs`),
      );
      const reason =
        "can't be migrated: it is in a VM group whose affinity rules no other host satisfies";
      expect(lines.includes(`kvm1: 1 (vm1) ${reason}`)).to.equal(targets.length === 0);
    });
  }
});

describe("A VM's scheduling requirement", () => {
  const scripts = ScriptSandbox.forSuite("gem:nokogiri");
  const host = `<HOST><ID>7</ID><CLUSTER_ID>100</CLUSTER_ID><TEMPLATE><ARCH>x86_64</ARCH><GPU>2</GPU></TEMPLATE><HOST_SHARE><DATASTORES><ID>1</ID><ID>5</ID></DATASTORES></HOST_SHARE><VMS>${ids(3, 4)}</VMS></HOST>`;
  const requirements: readonly (readonly [string, boolean])[] = [
    ["", true],
    ["(CLUSTER_ID = 0 | CLUSTER_ID = 100) & !(PIN_POLICY = PINNED)", true],
    ["(CLUSTER_ID = 0) & !(PIN_POLICY = PINNED)", false],
    ['ARCH = "x86*"', true],
    ['ARCH != "x86_64"', false],
    ["GPU > 1 & GPU < 3", true],
    ["ID = 8 | ID = 7 & ARCH = arm", false],
    ["NOTHING != 1", false],
    [`${"(".repeat(99)}CLUSTER_ID = 100${")".repeat(99)}`, true],
    [Array.from({ length: 500 }, () => "CLUSTER_ID = 100").join(" & "), true],
    ['"HOST_SHARE/DATASTORES/ID" @> 5', true],
    ['"/HOST/TEMPLATE/GPU" = 2', true],
    ['GPU = "2.0"', false],
    ["GPU = 2.0", true],
    ["ARCH < 1", false],
    ["GPU='2.0';", true],
    ["GPU='none'", false],
    ["CURRENT_VMS = 4 & CURRENT_VMS != 9", true],
    ["CURRENT_VMS != 4", false],
    ['"//GPU" = 2', false],
  ];

  it("is evaluated as OpenNebula evaluates it", async () => {
    const code = `
      host = Nokogiri::XML('${host}').root
      texts = ${JSON.stringify(requirements.map(([text]) => text))}
      p texts.map { |text| Placement::Requirement.new(text).met?(host) }`;
    const printed = await runRuby(scripts, ["runtime/cloud", "placement/requirement"], code);
    expect(JSON.parse(printed)).to.deep.equal(requirements.map(([, met]) => met));
  });
});
