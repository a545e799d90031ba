import { buildFakePublicKey, sampleKeys } from "../../../support/util/sampleKeys";
import { describeValidation } from "../../../support/validation/problems";

describeValidation(
  "a hypervisor",
  (overrides) => ({ hypervisors: [{ name: "kvm1", ...overrides }] }),
  {
    valid: [
      {
        address: "192.0.2.2",
        sshHostKey: `${buildFakePublicKey("kvm2")} root@kvm2`,
        cluster: "rack 1",
      },
      { sshPort: 2222 },
      ...["kvm", "qemu", "lxc"].map((driver) => ({ imDriver: driver, vmDriver: driver })),
    ],
    invalid: [
      [{ name: "k" }, "Invalid", "hypervisors[0].name"],
      [{ address: "192.0.2.1:22" }, "Invalid", "hypervisors[0].address"],
      [{ address: "admin@192.0.2.1" }, "Invalid", "hypervisors[0].address"],
      [{ address: "ssh://[fd00::1]" }, "Invalid", "hypervisors[0].address"],
      [{ name: "root@kvm1" }, "Invalid", "hypervisors[0].name"],
      [
        { sshHostKey: "-----BEGIN OPENSSH PRIVATE KEY-----" },
        "Invalid",
        "hypervisors[0].sshHostKey",
      ],
      [{ sshPort: 0 }, "Invalid", "hypervisors[0].sshPort"],
      [{ cluster: "a/b" }, "Invalid", "hypervisors[0].cluster"],
      ...["xen", "vcenter", "dummy", "firecracker", "kvm ", "im_kvm"].flatMap((driver) => [
        [{ imDriver: driver }, "Invalid", "hypervisors[0].imDriver"] as const,
        [{ vmDriver: driver }, "Invalid", "hypervisors[0].vmDriver"] as const,
      ]),
    ],
  },
);

const firecracker = { name: "kvm1", vmDriver: "firecracker" };
const withOnedSetting = (path: string, value?: string) => ({
  hypervisors: [firecracker],
  settings: [
    { file: "/etc/one/oned.conf", path, ...(value === undefined ? { action: "rm" } : { value }) },
  ],
});

const host = (name: string, address: string) => ({ name, address });

describeValidation("the hypervisor list", (args) => args, {
  valid: [
    { hypervisors: [host("kvm1", "192.0.2.1"), host("kvm2", "192.0.2.2"), { name: "kvm3" }] },
    // A custom driver is accepted if `settings` declares it to oned.
    withOnedSetting("VM_MAD", '[ NAME = "firecracker" ]'),
    withOnedSetting('VM_MAD/"firecracker"/EXECUTABLE', "one_vmm_exec"),
    {
      hypervisors: [{ name: "kvm1", imDriver: "mine" }],
      settings: [{ file: "/etc/one/monitord.conf", path: "IM_MAD", value: '[ NAME = "mine" ]' }],
    },
  ],
  invalid: [
    [{ hypervisors: [{ name: "kvm1" }, { name: "kvm1" }] }, "Duplicate", "hypervisors[1].name"],
    [
      { hypervisors: [{ name: "kvm1.example.net" }, { name: "KVM1.example.net" }] },
      "Duplicate",
      "hypervisors[1].name",
    ],
    [
      { hypervisors: [host("kvm1", "192.0.2.1"), host("kvm2", "192.0.2.1")] },
      "Duplicate",
      "hypervisors[1].address",
    ],
    [
      { hypervisors: [{ name: "kvm1" }, host("kvm2", "kvm1.")] },
      "Duplicate",
      "hypervisors[1].address",
    ],
    [
      { hypervisors: [host("kvm1", "2001:db8::1"), host("kvm2", "2001:DB8:0::1")] },
      "Duplicate",
      "hypervisors[1].address",
    ],
    [
      { hypervisors: [{ name: "kvm1" }, host("kvm2", "a:22")] },
      "Invalid",
      "hypervisors[1].address",
    ],
    [{ hypervisors: [host("kvm1", "kvm2"), { name: "kvm2" }] }, "Duplicate", "hypervisors[1].name"],
    [
      withOnedSetting('VM_MAD/"kvm"/ARGUMENTS', "-t 30 -r 0 kvm"),
      "Invalid",
      "hypervisors[0].vmDriver",
    ],
    [withOnedSetting('VM_MAD/"lxc"'), "Invalid", "hypervisors[0].vmDriver"],
    [{ enrolment: { timeoutSeconds: 1.5 } }, "Invalid", "enrolment.timeoutSeconds"],
  ],
});

const { privateKey } = sampleKeys.openssh;

describeValidation("enrollment", (enrolment) => ({ enrolment }), {
  valid: [
    { onFailure: "fail", updatesAtOnce: 100, packageRepository: "http://mirror.example.net/one" },
    { login: { privateKey } },
    { login: { privateKey, user: "admin" } },
  ],
  invalid: [
    [{ updatesAtOnce: 0 }, "Invalid", "enrolment.updatesAtOnce"],
    [{ login: {} }, "Required", "enrolment.login.privateKey"],
    [{ login: { privateKey: "ssh-rsa AAAA" } }, "Invalid", "enrolment.login.privateKey"],
    [{ login: { privateKey, user: "a b" } }, "Invalid", "enrolment.login.user"],
    [{ packageRepository: "mirror" }, "Invalid", "enrolment.packageRepository"],
    [{ packageKey: "https://me:secret@example.net" }, "Invalid", "enrolment.packageKey"],
  ],
});
