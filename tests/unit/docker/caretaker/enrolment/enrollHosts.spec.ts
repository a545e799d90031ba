import { expect } from "chai";
import { imageLibraryDir, FakeCloudScripts } from "../../../../support/scripts/fakeCloudScripts";

/** A host as tests/fixtures/enrolled.rb simulates it. */
interface TestHost {
  readonly id?: number;
  readonly state?: number;
  readonly version?: string;
  /** SSH error for oneadmin. The login succeeds if this is unset. */
  readonly ssh?: string;
  /** SSH error of the first connection only. */
  readonly first?: string;
  /** SSH error for root. */
  readonly root?: string;
  /** Error with which host preparation fails. */
  readonly breaks?: string;
  /** Error with which OpenNebula rejects the host's creation. */
  readonly refused?: string;
  /** Whether the host's probes report nothing. */
  readonly mute?: boolean;
  /** A hexadecimal digit that is the same for all names of one server. */
  readonly server?: string;
  /** Whether a user created the host manually. */
  readonly byHand?: boolean;
}

const refused = "oneadmin@kvm: Permission denied (publickey).";
const down = "ssh: connect to host kvm port 22: No route to host";
const login = {
  user: "root",
  script: "prepare",
  updatesAtOnce: 1,
  version: "7.4.1",
  packageSource: { variables: {} },
};

describe("Host enrollment", () => {
  const scripts = new FakeCloudScripts("jq");

  async function enrol(hosts: Readonly<Record<string, TestHost>>, plan: object = {}) {
    const names = Object.keys(hosts).filter((name) => hosts[name]?.byHand !== true);
    const drivers = { imDriver: "kvm", vmDriver: "kvm", cluster: "default" };
    const fullPlan = {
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
      : >/var/lib/one/remotes/etc/vnm/OpenNebulaNetwork.conf
      echo 'NETWORK = [ MONITOR_ADDRESS = "auto", PORT = 4124 ]' >/etc/one/monitord.conf
      echo /var/tmp/one >/run/one/scripts-remote-dir
      echo 7.4.1 >/var/lib/one/remotes/VERSION
      played ${imageLibraryDir}/caretaker.rb enrol || code=$?
      cat ~/.opennebula-kubernetes/missed 2>/dev/null || true
      exit "\${code:-0}"`;
    const options = { input: JSON.stringify(fullPlan), play: "enrolled.rb" };
    const result = await scripts.run(script, hosts, options);
    const { notes } = JSON.parse(scripts.readState()) as { notes: string[] };
    const resultJson = /^RESULT (.*)$/m.exec(result.stdout)?.[1] ?? "[]";
    const lines = result.stdout
      .split("\n")
      .filter((line) => !/^(EVENT|PATHS|RESULT) |^$|^\{/.test(line));
    return {
      code: result.code,
      lines,
      text: result.stdout + result.stderr,
      states: JSON.parse(resultJson) as Record<string, unknown>[],
      calls: notes,
    };
  }

  for (const [state, title] of [
    [2, "monitored"],
    [8, "offline"],
  ] as const) {
    it(`doesn't register the server of a host that is ${title} under another name`, async () => {
      const { code, text, calls } = await enrol({
        "kvm1.example.net": { id: 0, state, server: "a", byHand: true },
        kvm1: { server: "a" },
        kvm2: { server: "b" },
      });
      expect(code).to.equal(1);
      expect(text).to.contain(
        "kvm1: is the server that OpenNebula has as host 0, kvm1.example.net",
      );
      expect(calls.filter((call) => call.startsWith("host.allocate"))).to.deep.equal([
        "host.allocate kvm2 kvm",
      ]);
    });
  }

  it("recognizes an unreachable server by its address", async () => {
    const hosts = [
      { name: "kvm1", address: "192.0.2.5", imDriver: "kvm", vmDriver: "kvm", cluster: "default" },
    ];
    const { text } = await enrol(
      { "192.0.2.5": { id: 0, ssh: down, byHand: true }, kvm1: { ssh: down } },
      { hosts },
    );
    expect(text).to.contain("kvm1: is the server that OpenNebula has as host 0, 192.0.2.5");
  });

  it("leaves a new host pending if oneadmin can't log in, and prints the remedy", async () => {
    const { code, lines, text, states } = await enrol({ new: { ssh: refused }, old: { id: 0 } });
    expect(code, text).to.equal(0);
    expect(lines.at(-1)).to.match(
      /^waiting: new: doesn't let oneadmin log in yet; run the prepareCommand output/,
    );
    expect(states[0]).to.include({ name: "new", waiting: true, missed: false });
    expect(states[1]).to.include({ name: "old", waiting: false, missed: false, state: "on" });
  });

  it("creates many hosts concurrently, and fails with the cause if OpenNebula rejects a host", async () => {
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
    // Hosts that were already created still get the attribute that lets a later enrollment remove them.
    const count = (method: string): number =>
      second.calls.filter((call) => call.startsWith(`host.${method} `)).length;
    expect(count("update")).to.equal(count("allocate") - 1);
  });

  it("leaves an unprepared host pending although it misses the first connection", async () => {
    const { code, text, states } = await enrol({ new: { first: down, ssh: refused } });
    expect(code, text).to.equal(0);
    expect(states[0]).to.include({ name: "new", waiting: true });
  });

  it("fails if a new host is unreachable", async () => {
    const { code, lines } = await enrol({ new: { ssh: down, state: 3 } });
    expect(code).to.equal(1);
    expect(lines.at(-1)).to.match(/^failed: new: err after 60 s: .*No route to host/);
  });

  it("fails before the timeout if a host's probes fail again after a restart", async () => {
    const hosts = { kvm: { id: 0, state: 3, mute: true } };
    const { code, lines } = await enrol(hosts, { timeoutSeconds: 600 });
    expect(code).to.equal(1);
    expect(lines.at(-1)).to.match(/^failed: kvm: err after [34]\d s: /);
  });

  const loginRejected =
    "no longer lets oneadmin log in; run the prepareCommand output on the host as root";
  for (const [condition, ssh, message] of [
    ["is down", down, "can't be reached"],
    ["rejects the login after missing a key rotation", refused, loginRejected],
  ] as const) {
    it(`only warns about a previously working host that ${condition}, unless onFailure is 'fail'`, async () => {
      const hosts = { kvm1: { id: 0, ssh }, kvm2: { id: 1 } };
      const lenient = await enrol(hosts);
      expect(lenient.code, lenient.text).to.equal(0);
      expect(lenient.lines.at(-1)).to.equal(`warning: kvm1: ${message}: ${ssh}`);
      expect(lenient.states[0]).to.include({ missed: true, waiting: false });
      expect(lenient.calls).to.include("onehost sync --force 1");
      // The `catch-up` command reads this line.
      expect(lenient.text).to.match(/^\{"hosts":\["kvm1"\],"plan":\{.*"login":null/m);
      const strict = await enrol(hosts, { onFailure: "fail" });
      expect(strict.code).to.equal(1);
      expect(strict.lines.at(-1)).to.equal(`failed: kvm1: ${message}: ${ssh}`);
      expect((await enrol(hosts, { onFailure: "warn" })).code).to.equal(0);
    });
  }

  it("skips a host's catch-up if a newer plan has been applied since", async () => {
    const { code, calls } = await enrol({ kvm1: { id: 0 } }, { login: null });
    expect([code, calls]).to.deep.equal([0, []]);
  });

  it("only warns about an unreachable host that was never listed", async () => {
    const { code, lines, states } = await enrol({ hand: { id: 0, ssh: down, byHand: true } });
    expect(code).to.equal(0);
    expect(lines.at(-1)).to.match(
      /^warning: hand: is unreachable and doesn't have the latest changes/,
    );
    expect(states).to.deep.equal([]);
  });

  it("records missed changes for later if hosts aren't managed", async () => {
    const plan = { manage: false, hosts: [] };
    const { code, states } = await enrol({ hand: { id: 0, ssh: down, byHand: true } }, plan);
    expect(code).to.equal(0);
    expect(states[0]).to.include({ name: "hand", missed: true });
    expect(
      (await enrol({ hand: { id: 0, ssh: down } }, { ...plan, onFailure: "fail" })).code,
    ).to.equal(1);
  });

  describe("with a root login", () => {
    it("prepares an up-to-date host again if it needs a sanlock lease", async () => {
      const hosts = { old: { id: 0, version: "7.4.1-1" } };
      const countLogins = async (overrides: object): Promise<number> => {
        const { code, text, calls } = await enrol(hosts, {
          login: { ...login, ...overrides },
          ...overrides,
        });
        expect(code, text).to.equal(0);
        return calls.filter((call) => call.includes("-l root old")).length;
      };
      expect([await countLogins({}), await countLogins({ lease: true })]).to.deep.equal([0, 1]);
    });

    it("installs KVM on new hosts, and restores oneadmin's access to existing hosts", async () => {
      const hosts = { new: { ssh: refused }, old: { id: 0, ssh: refused, version: "7.4.1-1" } };
      const { code, lines, text, states } = await enrol(hosts, { login });
      expect(code, text).to.equal(0);
      expect(lines).to.include("new: prepared with OpenNebula 7.4.1");
      expect(states[0]).to.include({ name: "new", state: "on", version: "7.4.1", waiting: false });
      expect(states[1]).to.include({ name: "old", version: "7.4.1", missed: false });
    });

    it("reports why host preparation fails, and leaves the host pending if root can't log in", async () => {
      const breaks = "Unable to locate package";
      const failed = await enrol({ new: { ssh: refused, breaks } }, { login });
      expect(failed.code).to.equal(1);
      expect(failed.lines.at(-1)).to.contain(`failed: new: can't be prepared: E: ${breaks}`);
      const lockedOut = await enrol({ new: { ssh: refused, root: refused } }, { login });
      expect(lockedOut.code).to.equal(0);
      expect(lockedOut.lines.at(-1)).to.match(
        /^waiting: new: root can't log in with the key of enrol/,
      );
    });

    for (const [onFailure, exitCode] of [
      [undefined, 1],
      ["warn", 0],
    ] as const) {
      it(`neither registers nor awaits a host whose preparation failed, with onFailure ${onFailure ?? "unset"}`, async () => {
        const hosts = { bad: { ssh: refused, breaks: "dpkg failed" }, good: { ssh: refused } };
        const { code, text, states } = await enrol(hosts, { login, onFailure });
        expect(code, text).to.equal(exitCode);
        expect(text).not.to.match(/waiting.* bad/);
        // `waiting` makes the next `up` try again, also after a warning.
        const error = "can't be prepared: E: dpkg failed";
        expect(states[0]).to.include({ name: "bad", id: null, error, waiting: true });
        expect(states[1]).to.include({ name: "good", id: 0, error: null });
      });
    }

    it("doesn't wait for an unreachable host after another host's preparation has failed", async () => {
      const hosts = { bad: { ssh: refused, breaks: "dpkg failed" }, off: { ssh: down, state: 3 } };
      const { code, text } = await enrol(hosts, { login });
      expect(code, text).to.equal(1);
      expect(text).not.to.contain("waiting for");
    });

    const createThreeHosts = (second: TestHost = {}) => ({
      kvm1: { id: 0, version: "7.4.0-1" },
      kvm2: { id: 1, version: "7.4.0-1", ...second },
      kvm3: { id: 2, version: "7.4.0-1" },
    });
    const listUpdatedHosts = (calls: readonly string[]): string[] =>
      calls.flatMap((call) => / -l root (\S+) sh -s$/.exec(call)?.[1] ?? []);

    it("upgrades hosts to the front-end's version one at a time", async () => {
      const { code, lines, text, states, calls } = await enrol(createThreeHosts(), { login });
      expect(code, text).to.equal(0);
      expect(states.map(({ version }) => version)).to.deep.equal(["7.4.1", "7.4.1", "7.4.1"]);
      expect(listUpdatedHosts(calls)).to.deep.equal(["kvm1", "kvm2", "kvm3"]);
      expect(lines.filter((line) => line.startsWith("installing OpenNebula"))).to.have.length(3);
      const restarts = calls.filter((call) => call.startsWith("restart"));
      expect(restarts.slice(-3)).to.deep.equal(["restart 0", "restart 1", "restart 2"]);
    });

    it("doesn't upgrade the third host if the second fails", async () => {
      const { code, lines, states, calls } = await enrol(createThreeHosts({ breaks: "no space" }), {
        login,
      });
      expect(code).to.equal(1);
      expect(listUpdatedHosts(calls)).to.deep.equal(["kvm1", "kvm2"]);
      expect(states.map(({ version }) => version)).to.deep.equal(["7.4.1", "7.4.0", "7.4.0"]);
      expect(states[2]).to.include({ missed: true });
      expect(lines).to.include("warning: kvm3: stays on OpenNebula 7.4.0 because kvm2 failed");
      expect(lines).to.include("failed: kvm2: OpenNebula 7.4.1 can't be installed: E: no space");
    });

    it("skips a host that is down, and upgrades several hosts concurrently if allowed", async () => {
      const plan = { login: { ...login, updatesAtOnce: 2 } };
      const { code, lines, calls } = await enrol(createThreeHosts({ ssh: down }), plan);
      expect(code).to.equal(0);
      expect(listUpdatedHosts(calls).sort()).to.deep.equal(["kvm1", "kvm3"]);
      expect(lines).to.include("installing OpenNebula 7.4.1 on kvm1, kvm3");
    });
  });

  it("upgrades no packages without a root login", async () => {
    const { code, states } = await enrol({ kvm1: { id: 0, version: "7.4.0-1" } });
    expect(code).to.equal(0);
    expect(states[0]).to.include({ version: "7.4.0", missed: false });
  });
});
