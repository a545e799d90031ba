import { itJudges } from "../../../support/ruleTable";
import { publicKeyNamed, sampleKeys } from "../../../support/sampleKeys";

itJudges("a hypervisor", (more) => ({ hypervisors: [{ name: "kvm1", ...more }] }), {
  allowed: [
    { address: "192.0.2.2", sshHostKey: `${publicKeyNamed("kvm2")} root@kvm2`, cluster: "rack 1" },
    { sshPort: 2222 },
    ...["kvm", "qemu", "lxc"].map((driver) => ({ imDriver: driver, vmDriver: driver })),
  ],
  refused: [
    [{ name: "k" }, 'hypervisors[0].name: "k" is not a name that OpenNebula gives to a host; use'],
    [{ address: "192.0.2.1:22" }, 'write "192.0.2.1", and the port into `sshPort`.'],
    [{ address: "admin@192.0.2.1" }, 'write "192.0.2.1", and the user into `enrolment.login`.'],
    [{ address: "ssh://[fd00::1]" }, 'write "fd00::1".'],
    [{ name: "root@kvm1" }, 'write "kvm1".'],
    [{ sshHostKey: "-----BEGIN OPENSSH PRIVATE KEY-----" }, "is not a public key; give"],
    [{ sshPort: 0 }, "hypervisors[0].sshPort: 0 is not a port number"],
    [{ cluster: "a/b" }, "hypervisors[0].cluster: "],
    ...["xen", "vcenter", "dummy", "firecracker", "kvm ", "im_kvm"].flatMap((driver) => [
      [{ imDriver: driver }, "IM_MAD of /etc/one/monitord.conf"] as const,
      [{ vmDriver: driver }, "VM_MAD of /etc/one/oned.conf"] as const,
    ]),
  ],
});

const firecracker = { name: "kvm1", vmDriver: "firecracker" };
const inOned = (path: string, value?: string) => ({
  hypervisors: [firecracker],
  settings: [
    { file: "/etc/one/oned.conf", path, ...(value === undefined ? { action: "rm" } : { value }) },
  ],
});

const at = (name: string, address: string) => ({ name, address });

itJudges("a list of hypervisors", (args) => args, {
  allowed: [
    { hypervisors: [at("kvm1", "192.0.2.1"), at("kvm2", "192.0.2.2"), { name: "kvm3" }] },
    // A driver of the user's own is taken where the settings tell oned of it.
    inOned("VM_MAD", '[ NAME = "firecracker" ]'),
    inOned('VM_MAD/"firecracker"/EXECUTABLE', "one_vmm_exec"),
    {
      hypervisors: [{ name: "kvm1", imDriver: "mine" }],
      settings: [{ file: "/etc/one/monitord.conf", path: "IM_MAD", value: '[ NAME = "mine" ]' }],
    },
  ],
  refused: [
    [{ hypervisors: [{ name: "kvm1" }, { name: "kvm1" }] }, '[1].name: "kvm1" is listed twice; li'],
    [
      { hypervisors: [{ name: "kvm1.example.net" }, { name: "KVM1.example.net" }] },
      '[1].name: "KVM1.example.net" is the same host as "kvm1.example.net"',
    ],
    [
      { hypervisors: [at("kvm1", "192.0.2.1"), at("kvm2", "192.0.2.1")] },
      '[1].address: "192.0.2.1" leads to the same machine as "kvm1"; give each host its own',
    ],
    [{ hypervisors: [{ name: "kvm1" }, at("kvm2", "kvm1.")] }, "same machine as"],
    [{ hypervisors: [at("kvm1", "2001:db8::1"), at("kvm2", "2001:DB8:0::1")] }, "same machine as"],
    [{ hypervisors: [{ name: "kvm1" }, at("kvm2", "a:22")] }, "the port into `sshPort`. (kvm2)"],
    [{ hypervisors: [at("kvm1", "kvm2"), { name: "kvm2" }] }, '[1].name: "kvm2" leads to the same'],
    [inOned('VM_MAD/"kvm"/ARGUMENTS', "-t 30 -r 0 kvm"), "hypervisors[0].vmDriver"],
    [inOned('VM_MAD/"lxc"'), "hypervisors[0].vmDriver"],
    [{ enrolment: { timeoutSeconds: 1.5 } }, "timeoutSeconds: 1.5 is not a time-out; give"],
  ],
});

const { privateKey } = sampleKeys.openssh;

itJudges("an enrolment", (enrolment) => ({ enrolment }), {
  allowed: [
    { onFailure: "fail", updatesAtOnce: 100, packageRepository: "http://mirror.example.net/one" },
    { login: { privateKey } },
    { login: { privateKey, user: "admin" } },
  ],
  refused: [
    [{ updatesAtOnce: 0 }, "enrolment.updatesAtOnce: 0 is not a number of hosts"],
    [{ login: {} }, "enrolment.login.privateKey"],
    [{ login: { privateKey: "ssh-rsa AAAA" } }, "privateKey: the value (not shown) is a public"],
    [{ login: { privateKey, user: "a b" } }, 'enrolment.login.user: "a b" is not the name of a'],
    [{ packageRepository: "mirror" }, 'enrolment.packageRepository: "mirror" is not an http'],
    [{ packageKey: "https://me:secret@example.net" }, "packageKey: the value (not shown) holds a"],
  ],
});
