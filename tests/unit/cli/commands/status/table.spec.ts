import { expect } from "chai";
import { parseBackupCopyStatuses } from "../../../../../cli/commands/status/backups";
import type { FrontEndStatus } from "../../../../../cli/commands/status/status";
import { formatStatusTable } from "../../../../../cli/commands/status/table";
import { formatTimeAgo } from "../../../../../cli/lib/util/format";

const now = Date.parse("2026-01-02T03:04:05Z");
const minuteAgo = "2026-01-02T03:03:05Z";

const pod = { name: "one-0", state: "ready", node: "node1", since: undefined, restarts: {} };
const frontEnd: FrontEndStatus = {
  name: "one",
  namespace: "clouds",
  version: "7.4.0",
  image: "registry.example.net/one:7.4.0",
  pod: { ...pod, since: "2026-01-01T00:00:00Z", restarts: { oned: 2 } },
  services: [
    { name: "one", type: "LoadBalancer", addresses: ["192.0.2.1"], ports: ["oned 2633/TCP"] },
  ],
  hypervisors: {
    hosts: [
      { name: "kvm1", id: 0, state: "on", lastMonitored: minuteAgo },
      { name: "kvm2", id: 1, state: "err", error: "no route\nto host" },
    ],
    outdated: undefined,
  },
  enrolment: { state: "failed", time: minuteAgo, reason: "DeadlineExceeded" },
  backup: { time: minuteAgo, snapshot: "abc", size: 3 * 2 ** 20, verified: minuteAgo },
};

describe("status table", () => {
  it("names a host whose reports are dropped because of its clock", () => {
    const hosts = [{ name: "kvm1", id: 0, state: "on", clockOffsetSeconds: -300 }];
    const frontEnds = [{ ...frontEnd, hypervisors: { hosts, outdated: undefined } }];
    expect(formatStatusTable({ frontEnds, differences: [] }, now)).to.match(
      /kvm1 \(0\): .*its clock is 300 s behind, so its reports are dropped/,
    );
  });

  it("shows the last failover, and the running hosts whose VMs couldn't all fail over", () => {
    const hosts = [
      { name: "kvm1", id: 0, recovered: "2026-01-01 10:00 UTC: web on kvm2" },
      {
        name: "kvm2",
        id: 1,
        forecast: "if kvm2 dies, 1 of 2 virtual machines start elsewhere; db",
      },
      { name: "kvm3", id: 2, forecast: "if kvm3 dies, 2 of 2 virtual machines start elsewhere" },
      { name: "kvm4", id: 3, state: "off", forecast: "if kvm4 dies, 0 of 1 start elsewhere; db" },
    ];
    const hypervisors = { hosts, outdated: undefined };
    const table = formatStatusTable(
      { frontEnds: [{ ...frontEnd, hypervisors }], differences: [] },
      now,
    );
    expect(table).to.match(/^Recovered +kvm1: 2026-01-01 10:00 UTC: web on kvm2$/m);
    expect(table).to.match(/^At risk +if kvm2 dies, 1 of 2 .*; db$/m);
    expect(table).not.to.match(/if kvm[34] dies/);
  });

  it("warns if a data volume is nearly full", () => {
    const formatPodRow = (
      volumeUsedPercent: number,
      volumeInodesUsedPercent = 1,
    ): string | undefined => {
      const filled = { ...frontEnd, pod: { ...pod, volumeUsedPercent, volumeInodesUsedPercent } };
      const table = formatStatusTable({ frontEnds: [filled], differences: [] }, now);
      return /^Pod +(.*)$/m.exec(table)?.[1];
    };
    expect(formatPodRow(89)).to.equal("one-0 ready, on node1, no restarts");
    expect(formatPodRow(90)).to.match(/no restarts, data volume 90% full: see docs/);
    expect(formatPodRow(20, 95)).to.match(/data volume has used 95% of its inodes: see docs/);
  });

  it("warns about a terminating PVC", () => {
    const terminating = { ...frontEnd, leavingClaims: ["data-one-0"] };
    const table = formatStatusTable({ frontEnds: [terminating], differences: [] }, now);
    expect(table).to.match(
      /^Volumes +PersistentVolumeClaim data-one-0 is terminating\. Its data will be lost/m,
    );
  });

  it("summarizes missing objects in one line before the first `up`", () => {
    const missing = ["Service one", "Secret one"].map((object) => ({
      object,
      fields: ["doesn't exist"],
    }));
    const other = { object: "Namespace one", fields: ["a: 1 → 2"] };
    const formatDriftRows = (version: string | undefined): string | undefined =>
      formatStatusTable(
        { frontEnds: [{ ...frontEnd, version }], differences: [...missing, other] },
        now,
      )
        .split("Drift")
        .at(-1);
    expect(formatDriftRows(undefined)).to.match(
      /^ +2 objects don't exist yet: run \S+ \S+ up to create them\n +Namespace one: a: 1 → 2\n$/,
    );
    expect(formatDriftRows("7.4.0")).to.match(
      /^ +Service one: doesn't exist\n +Secret one: doesn't exist\n/,
    );
  });

  it("shows all rows of a deployed front-end", () => {
    const differences = [{ object: "Service one", fields: ["spec.type: NodePort → LoadBalancer"] }];
    expect(formatStatusTable({ frontEnds: [frontEnd], differences }, now)).to.equal(
      [
        "Front-end        one, namespace clouds",
        "OpenNebula       7.4.0",
        "                 registry.example.net/one:7.4.0",
        "Pod              one-0 ready, on node1, created 1 d 3 h ago, restarts: oned 2",
        "Service one      LoadBalancer, 192.0.2.1",
        "                 oned 2633/TCP",
        "Hypervisors      kvm1 (0): on, monitored 1 min ago",
        "                 kvm2 (1): err, never monitored, no route to host",
        "Last enrollment  failed 1 min ago: DeadlineExceeded",
        "Last backup      1 min ago, snapshot abc, 3.0 MiB",
        "                 verified by a restore 1 min ago",
        "Drift            Service one: spec.type: NodePort → LoadBalancer",
        "",
      ].join("\n"),
    );
  });

  const formatTable = (overrides: Partial<FrontEndStatus>): string =>
    formatStatusTable({ frontEnds: [{ ...frontEnd, ...overrides }], differences: [] }, now);

  it("shows one line per replica and marks the leader", () => {
    const table = formatTable({
      pod: { ...pod, leads: false },
      further: [{ ...pod, name: "one-1", leads: true }, undefined],
    });
    expect(table).to.contain("one-0 ready, on node1, no restarts\n");
    expect(table).to.contain("one-1 ready, leader, on node1, no restarts\n");
    expect(table).to.match(/^ +doesn't exist$/m);
  });

  const none = { pod: undefined, enrolment: undefined, backup: undefined };
  for (const [overrides, line] of [
    [none, /^Pod +doesn't exist$/m],
    [none, /^Last enrollment +none$/m],
    [none, /^Last backup +none: backups are disabled$/m],
    [none, /^Drift +none: the cluster matches the stack configuration$/m],
    [{ hypervisors: { hosts: [], outdated: undefined } }, /^Hypervisors +none$/m],
    [{ hypervisors: { hosts: [], outdated: "why" } }, /\(from the last .* didn't respond: why\)/],
    [{ hypervisors: { hosts: [], outdated: "why" } }, /^Hypervisors +unknown: /m],
    [{ certificateEnd: minuteAgo }, /^Certificate +expired on /m],
    [{ version: undefined }, /^OpenNebula +isn't deployed\nDrift/m],
  ] as const) {
    it(`shows a missing or unknown value as ${line.source}`, () => {
      expect(formatTable(overrides)).to.match(line);
    });
  }

  it("shows backup and verification failures", () => {
    const backup = { error: "disk full", failed: minuteAgo, verifyError: "checksum" };
    expect(formatTable({ backup })).to.match(
      /^Last backup +none yet\n +failed 1 min ago: disk full\n +verification failed: checksum$/m,
    );
  });

  it("shows the age, immutability and errors of each backup copy", () => {
    const resources = ["one-backup-copy", "one-vm-backup-copy"];
    const data = {
      backup: `{"time":"${minuteAgo}","lockedUntil":"2026-02-01T00:00:00Z"}`,
      vmBackup: `{"time":"${minuteAgo}","error":"no room","failed":"${minuteAgo}"}`,
    };
    expect(formatTable({ copies: parseBackupCopyStatuses("one", resources, { data }) })).to.contain(
      [
        "Backup copies    front-end: 1 min ago, immutable until 2026-02-01T00:00:00Z",
        "                 VMs: 1 min ago, not immutable: anyone with the access key can delete it",
        "                 VMs: the last copy failed: no room",
      ].join("\n"),
    );
    const none = parseBackupCopyStatuses("one", ["one-backup-copy"], undefined);
    expect(formatTable({ copies: none })).to.match(/^Backup copies +front-end: none yet$/m);
    expect(parseBackupCopyStatuses("one", ["one-backup"], { data })).to.deep.equal([]);
  });

  for (const [time, text] of [
    ["2026-01-02T03:04:05Z", "just now"],
    ["2026-01-02T03:04:00Z", "5 s ago"],
    ["2026-01-02T02:00:00Z", "1 h 4 min ago"],
    ["2025-12-31T03:04:05Z", "2 d ago"],
    ["2026-01-02T03:05:05Z", "just now"],
    ["no time", "no time"],
  ] as const) {
    it(`formats the age of ${time} as "${text}"`, () => {
      expect(formatTimeAgo(time, now)).to.equal(text);
    });
  }
});
