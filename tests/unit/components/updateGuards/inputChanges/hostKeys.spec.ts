import { checkHostKeys } from "../../../../../components/updateGuards/inputChanges/hostKeys";
import { describeGuard } from "../describeGuard";

const enrolment = { login: { privateKey: "key" } };
const unpinned = [{ name: "kvm1" }];
const pinned = { name: "kvm2", sshHostKey: "ssh-ed25519 AAAA" };

describeGuard("the host key guard", checkHostKeys, {
  rejects: [
    {
      code: "HostKeyRequired",
      facts: ["answers as kvm1.", "`sshHostKey`"],
      updates: [
        [undefined, { enrolment, hypervisors: unpinned }],
        [{ hypervisors: unpinned }, { enrolment, hypervisors: unpinned }],
        [
          { enrolment, hypervisors: [pinned] },
          { enrolment, hypervisors: [pinned, ...unpinned] },
        ],
      ],
    },
  ],
  accepts: [
    [undefined, { hypervisors: unpinned }],
    [undefined, { enrolment, hypervisors: [pinned] }],
    [
      { enrolment, hypervisors: unpinned },
      { enrolment, hypervisors: [...unpinned, pinned] },
    ],
  ],
});
