import { expect } from "chai";
import { library, PlayedScripts } from "../../support/playedScripts";

/** A host of tests/fixtures/enrolled.rb. */
interface TestHost {
  readonly id?: number;
  readonly state?: number;
  readonly version?: string;
  /** What SSH says to oneadmin; nothing lets it in. */
  readonly ssh?: string;
  /** The same for root. */
  readonly root?: string;
  /** Why its preparation fails. */
  readonly breaks?: string;
  /** Why OpenNebula doesn't create it. */
  readonly refused?: string;
  /** It was made by a user. */
  readonly byHand?: boolean;
}

const refused = "oneadmin@kvm: Permission denied (publickey).";
const down = "ssh: connect to host kvm port 22: No route to host";
const login = { user: "root", script: "prepare", updatesAtOnce: 1, version: "7.4.1" };

describe("An enrolment", () => {
  const scripts = new PlayedScripts("jq");

  async function enrol(hosts: Readonly<Record<string, TestHost>>, plan: object = {}) {
    const names = Object.keys(hosts).filter((name) => hosts[name]?.byHand !== true);
    const drivers = { imDriver: "kvm", vmDriver: "kvm", cluster: "default" };
    const whole = {
      manage: true,
      hosts: names.map((name) => ({ name, ...drivers })),
      timeoutSeconds: 60,
      preflight: false,
      hostname: "",
      furtherKeys: { ssh: [], host: [] },
      monitor: { port: 4124 },
      onegate: { port: 5030 },
      ...plan,
    };
    const script = `
      mkdir -p ~/.ssh /etc/opennebula/hostkey /var/lib/one/remotes/etc/vnm
      echo ssh-rsa AAAA >~/.ssh/id_rsa.pub
      echo ssh-ed25519 AAAA >/etc/opennebula/hostkey/ssh_host_key.pub
      : | tee /var/lib/one/remotes/etc/vnm/OpenNebulaNetwork.conf >/etc/one/monitord.conf
      echo 7.4.1 >/var/lib/one/remotes/VERSION
      played ${library}/caretaker.rb enrol || code=$?
      cat ~/.opennebula-kubernetes/missed 2>/dev/null || true
      exit "\${code:-0}"`;
    const given = { input: JSON.stringify(whole), play: "enrolled.rb" };
    const done = await scripts.run(script, hosts, given);
    const { notes } = JSON.parse(scripts.left()) as { notes: string[] };
    const result = /^RESULT (.*)$/m.exec(done.stdout)?.[1] ?? "[]";
    const lines = done.stdout.split("\n").filter((line) => !/^(EVENT|RESULT) |^$|^\{/.test(line));
    return {
      code: done.code,
      lines,
      text: done.stdout + done.stderr,
      states: JSON.parse(result) as Record<string, unknown>[],
      calls: notes,
    };
  }

  it("leaves new hosts waiting that don't let oneadmin in, and says what to do", async () => {
    const { code, lines, text, states } = await enrol({ new: { ssh: refused }, old: { id: 0 } });
    expect(code, text).to.equal(0);
    expect(lines.at(-1)).to.match(/^waiting: new: doesn't let oneadmin in yet; run the output/);
    expect(states[0]).to.include({ name: "new", waiting: true, missed: false });
    expect(states[1]).to.include({ name: "old", waiting: false, missed: false, state: "on" });
  });

  it("creates many hosts at a time, and ends with the reason if OpenNebula refuses one", async () => {
    const names = Array.from({ length: 25 }, (_, index) => `kvm${index}`);
    const hosts = Object.fromEntries(names.map((name) => [name, {}]));
    const { code, text, states, calls } = await enrol(hosts);
    expect(code, text).to.equal(0);
    expect(new Set(states.map(({ id }) => id)).size).to.equal(25);
    expect(calls.filter((call) => call.startsWith("host.update"))).to.have.length(25);

    const refused = "[one.host.allocate] NAME is already taken";
    const second = await enrol({ ...hosts, kvm1: { refused } });
    expect(second.code).to.equal(1);
    expect(second.lines.at(-1)).to.contain(refused);
    // Those that were begun are finished, with the mark that lets an enrolment remove them.
    const count = (verb: string): number =>
      second.calls.filter((call) => call.startsWith(`host.${verb} `)).length;
    expect(count("update")).to.equal(count("allocate") - 1);
  });

  it("fails with a new host that can't be reached", async () => {
    const { code, lines } = await enrol({ new: { ssh: down, state: 3 } });
    expect(code).to.equal(1);
    expect(lines.at(-1)).to.match(/^failed: new: err after 60 s: .*No route to host/);
  });

  const shut = "doesn't let oneadmin in any more; run the output prepareCommand there, as root";
  for (const [why, ssh, said] of [
    ["down", down, "can't be reached"],
    ["refused, since it missed another key", refused, shut],
  ] as const) {
    it(`isn't held up by a host that has worked and is ${why}, unless that is to fail`, async () => {
      const hosts = { kvm1: { id: 0, ssh }, kvm2: { id: 1 } };
      const usual = await enrol(hosts);
      expect(usual.code, usual.text).to.equal(0);
      expect(usual.lines.at(-1)).to.equal(`warning: kvm1: ${said}: ${ssh}`);
      expect(usual.states[0]).to.include({ missed: true, waiting: false });
      expect(usual.calls).to.include("onehost sync --force 1");
      // For the role catch-up.
      expect(usual.text).to.match(/^\{"hosts":\["kvm1"\],"plan":\{.*"login":null/m);
      const strict = await enrol(hosts, { onFailure: "fail" });
      expect(strict.code).to.equal(1);
      expect(strict.lines.at(-1)).to.equal(`failed: kvm1: ${said}: ${ssh}`);
      expect((await enrol(hosts, { onFailure: "warn" })).code).to.equal(0);
    });
  }

  it("leaves out what a host missed if a newer plan has come since", async () => {
    const { code, calls } = await enrol({ kvm1: { id: 0 } }, { login: null });
    expect([code, calls]).to.deep.equal([0, []]);
  });

  it("isn't held up by one that was never listed", async () => {
    const { code, lines, states } = await enrol({ hand: { id: 0, ssh: down, byHand: true } });
    expect(code).to.equal(0);
    expect(lines.at(-1)).to.match(/^warning: hand: can't be reached, and lacks the latest changes/);
    expect(states).to.deep.equal([]);
  });

  it("tells later what a host missed where nobody lists any", async () => {
    const plan = { manage: false, hosts: [] };
    const { code, states } = await enrol({ hand: { id: 0, ssh: down, byHand: true } }, plan);
    expect(code).to.equal(0);
    expect(states[0]).to.include({ name: "hand", missed: true });
    expect(
      (await enrol({ hand: { id: 0, ssh: down } }, { ...plan, onFailure: "fail" })).code,
    ).to.equal(1);
  });

  describe("with a login for root", () => {
    it("prepares hosts for a lease that have the newest version already", async () => {
      const hosts = { old: { id: 0, version: "7.4.1-1" } };
      const logins = async (more: object): Promise<number> => {
        const { code, text, calls } = await enrol(hosts, { login: { ...login, ...more }, ...more });
        expect(code, text).to.equal(0);
        return calls.filter((call) => call.includes("-l root old")).length;
      };
      expect([await logins({}), await logins({ lease: true })]).to.deep.equal([0, 1]);
    });

    it("makes KVM hosts of new machines, and lets oneadmin in again where it was shut out", async () => {
      const hosts = { new: { ssh: refused }, old: { id: 0, ssh: refused, version: "7.4.1-1" } };
      const { code, lines, text, states } = await enrol(hosts, { login });
      expect(code, text).to.equal(0);
      expect(lines).to.include("new: prepared, with OpenNebula 7.4.1");
      expect(states[0]).to.include({ name: "new", state: "on", version: "7.4.1", waiting: false });
      expect(states[1]).to.include({ name: "old", version: "7.4.1", missed: false });
    });

    it("says why a machine can't be prepared, and waits where root can't log in", async () => {
      const breaks = "Unable to locate package";
      const failed = await enrol({ new: { ssh: refused, breaks } }, { login });
      expect(failed.code).to.equal(1);
      expect(failed.lines.at(-1)).to.contain(`failed: new: can't be prepared: E: ${breaks}`);
      const shut = await enrol({ new: { ssh: refused, root: refused } }, { login });
      expect(shut.code).to.equal(0);
      expect(shut.lines.at(-1)).to.match(/^waiting: new: root can't log in with the key of enrol/);
    });

    const three = (second: TestHost = {}) => ({
      kvm1: { id: 0, version: "7.4.0-1" },
      kvm2: { id: 1, version: "7.4.0-1", ...second },
      kvm3: { id: 2, version: "7.4.0-1" },
    });
    const updated = (calls: readonly string[]): string[] =>
      calls.flatMap((call) => / -l root (\S+) sh -s$/.exec(call)?.[1] ?? []);

    it("brings hosts the front-end's version, one after the other", async () => {
      const { code, lines, text, states, calls } = await enrol(three(), { login });
      expect(code, text).to.equal(0);
      expect(states.map(({ version }) => version)).to.deep.equal(["7.4.1", "7.4.1", "7.4.1"]);
      expect(updated(calls)).to.deep.equal(["kvm1", "kvm2", "kvm3"]);
      expect(lines.filter((line) => line.startsWith("installing OpenNebula"))).to.have.length(3);
      const restarts = calls.filter((call) => call.startsWith("host.status"));
      const each = ["0", "1", "2"].flatMap((id) => [`host.status ${id} 2`, `host.status ${id} 0`]);
      expect(restarts.slice(-6)).to.deep.equal(each);
    });

    it("doesn't touch the third when the second fails", async () => {
      const { code, lines, states, calls } = await enrol(three({ breaks: "no space" }), { login });
      expect(code).to.equal(1);
      expect(updated(calls)).to.deep.equal(["kvm1", "kvm2"]);
      expect(states.map(({ version }) => version)).to.deep.equal(["7.4.1", "7.4.0", "7.4.0"]);
      expect(states[2]).to.include({ missed: true });
      expect(lines).to.include("warning: kvm3: keeps OpenNebula 7.4.0, since kvm2 failed");
      expect(lines).to.include("failed: kvm2: OpenNebula 7.4.1 can't be installed: E: no space");
    });

    it("goes past a host that is down, and updates several at once where that is allowed", async () => {
      const plan = { login: { ...login, updatesAtOnce: 2 } };
      const { code, lines, calls } = await enrol(three({ ssh: down }), plan);
      expect(code).to.equal(0);
      expect(updated(calls).sort()).to.deep.equal(["kvm1", "kvm3"]);
      expect(lines).to.include("installing OpenNebula 7.4.1 on kvm1, kvm3");
    });
  });

  it("updates no packages without a login for root", async () => {
    const { code, states } = await enrol({ kvm1: { id: 0, version: "7.4.0-1" } });
    expect(code).to.equal(0);
    expect(states[0]).to.include({ version: "7.4.0", missed: false });
  });
});
