import { expect } from "chai";
import { library, PlayedScripts } from "../../support/playedScripts";

const failed = 3;
const refused = "oneadmin@kvm0: Permission denied (publickey).";

describe("An enrolment that waits for monitoring", () => {
  const scripts = new PlayedScripts();

  /** What becomes of hosts of tests/fixtures/enrolled.rb, and which of them leave and enter service. */
  async function wait(hosts: object): Promise<readonly [string, readonly string[]]> {
    const { stdout, stderr } = await scripts.run(
      `mkdir -p /run/one && echo /var/tmp/one >/run/one/scripts-remote-dir
      played -r ${library}/enrolment/monitoring.rb -e \\
        'puts Enrolment::Monitoring.new(CLOUD.hosts, 60).await.keys.inspect'`,
      hosts,
      { play: "enrolled.rb" },
    );
    expect(stderr).to.equal("");
    const { notes } = JSON.parse(scripts.left()) as { notes: string[] };
    const orders = notes.filter((note) => note.startsWith("host.status"));
    return [stdout.trim().split("\n").at(-1) ?? "", orders];
  }

  it("has hosts in error monitored at once, each one time", async () => {
    const hosts = { kvm0: { id: 0, state: failed }, kvm1: { id: 1, state: failed, mute: true } };
    const [left, orders] = await wait({ ...hosts, kvm2: { id: 2 } });
    expect(left).to.equal('["kvm1"]');
    const once = ["host.status 0 2", "host.status 0 0", "host.status 1 2", "host.status 1 0"];
    expect([...orders].sort()).to.deep.equal(once.sort());
  });

  it("leaves those to OpenNebula that don't let oneadmin in", async () => {
    const host = { id: 0, state: failed, ssh: refused };
    expect(await wait({ kvm0: host })).to.deep.equal(['["kvm0"]', []]);
  });

  it("leaves no host out of service if OpenNebula refuses that", async () => {
    const [, orders] = await wait({ kvm0: { id: 0, state: failed, stays: "no" } });
    expect(orders.slice(0, 2)).to.deep.equal(["host.status 0 2", "host.status 0 0"]);
  });
});
