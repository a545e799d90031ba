import { expect } from "chai";
import { Cluster } from "../../../../components/kubernetes";
import { readDrainMessages } from "../../../../components/pod/drainProgress";

const items: { metadata: Record<string, string> }[] = [
  { metadata: { name: "one-0", deletionTimestamp: "2026-01-01T00:00:00Z" } },
  { metadata: { name: "one-1" } },
];

function readMessages(log: string, status = 200) {
  const cluster = new Cluster((_method, path) =>
    Promise.resolve(
      path.includes("/log?") ? { status, body: log } : { status: 200, body: { items } },
    ),
  );
  return readDrainMessages(cluster, "one", "cloud");
}

describe("The progress of a drain", () => {
  const waiting = "drain: waiting up to 5 s for VM 7 (migrate)\n";

  it("is the terminating pod's latest message", async () => {
    expect(
      await readMessages(`${waiting}drain: warning: interrupting VM 7 (migrate)\n`),
    ).to.deep.equal([{ severity: "warn", text: "Draining one-0: interrupting VM 7 (migrate)" }]);
  });

  it("omits other lines, and those with control characters", async () => {
    expect(await readMessages(`${waiting}[ReM] drain: a\ndrain: \u001B[2J\n`)).to.deep.equal([
      { severity: "info", text: "Draining one-0: waiting up to 5 s for VM 7 (migrate)" },
    ]);
  });

  it("doesn't fail an update that may not read logs", async () => {
    expect(await readMessages("Forbidden", 403)).to.deep.equal([]);
  });
});
