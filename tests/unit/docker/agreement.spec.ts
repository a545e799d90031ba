import { readFileSync } from "node:fs";
import { expect } from "chai";
import type { JsonObject } from "../../../cli/lib/util/json";
import { Library } from "../../support/library";

const [good, bad] = [
  `echo '{"version":1,"findings":[]}'`,
  `echo '{"version":1,"findings":[{"severity":"danger","sentence":"web7\\nruns twice."}]}'`,
];

describe("The comparison that a front-end makes by itself", () => {
  const scripts = Library.forChapter("jq", "ruby");
  const last = (): JsonObject =>
    JSON.parse(readFileSync(scripts.path("/run/one/check.json"), "utf8")) as JsonObject;

  /** Runs it beside a script, with this role check, and ends it when the script ends. */
  function beside(role: string, text: string, before = "", more: NodeJS.ProcessEnv = {}) {
    const env = {
      OPENNEBULA_CHECK_SECONDS: "0",
      OPENNEBULA_LOOK_SECONDS: "0.15",
      OPENNEBULA_TROUBLE_SECONDS: "0",
      OPENNEBULA_AGAIN_SECONDS: "1",
      ...more,
    };
    return scripts.script(
      `chmod +x /usr/local/bin/entrypoint
      look() { [[ -e /run/one/calls ]] && wc -l </run/one/calls || echo 0; }
      until_last() { for ((try = 0; try < 400; try++)); do ! grep -qs -- "$1" /run/one/check.json || break; sleep 0.1; done; }
      printf '%s\\n' 'echo "$*" >>/run/one/calls' ${JSON.stringify(role).replaceAll("$", "\\$")} >$LIBRARY/roles/check
      ${before}
      ROLE=sshd bash $LIBRARY/agreement/nightly &
      ${text}
      cat /run/one/calls 2>/dev/null || true
      kill $! && wait $! || true`,
      "",
      env,
    );
  }

  it("comes after a start, and again when another role asks for it", async () => {
    const { stdout, stderr } = await beside(
      good,
      "until_last time; sleep 0.3; look; rm /run/one/check.json; : >/run/one/check-wanted; until_last time",
    );
    expect(stdout, stderr).to.equal("1\n--lock\n--lock\n");
    expect(last()["findings"]).to.deep.equal([]);
    expect(last()["time"]).to.match(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ$/);
  });

  for (const [what, state] of [
    ["a failed migration", 44],
    ["a backup that the former front-end made", 69],
  ] as const) {
    it(`comes after ${what}, and again when somebody has recovered the machine`, async () => {
      // OpenNebula writes labels as they are, and every user can give his machine some.
      const pool = (lcm: number, label: string): string =>
        `<VM><ID>7</ID><LCM_STATE>${lcm}</LCM_STATE><USER_TEMPLATE><LABELS><![CDATA[${label}]]></LABELS></USER_TEMPLATE></VM>`;
      const calls = `for ((try = 0; try < 400; try++)); do [[ $(look) != "$1" ]] || break; sleep 0.1; done`;
      const { stdout, stderr } = await beside(
        good,
        `calls() { ${calls}; sleep 0.3; look; }
        calls 2; echo '${pool(0, `\n<VM><ID>7</ID><LCM_STATE>${state}<`)}' >/run/one/pool; calls 3; rm /run/one/calls`,
        `echo '${pool(state, "web")}' >/run/one/pool
        ruby() { cat /run/one/pool; }
        export -f ruby`,
      );
      expect(stdout, stderr).to.equal("2\n3\n");
    });
  }

  it("goes on where there is no virtual machine yet", async () => {
    const calls = `for ((try = 0; try < 100; try++)); do [[ $(look) != "$1" ]] || break; sleep 0.1; done`;
    const { stdout, stderr } = await beside(
      good,
      `calls() { ${calls}; look; }
      calls 1; sleep 0.3; : >/run/one/check-wanted; calls 2; rm /run/one/calls`,
      `ruby() { echo '<VM_POOL></VM_POOL>'; }
      export -f ruby`,
    );
    expect(stdout, stderr).to.equal("1\n2\n");
  });

  it("has a new pod go on with what hypervisors missed that were off", async () => {
    const { stdout } = await beside(
      good,
      "for ((try = 0; try < 400; try++)); do [[ ! -e /run/one/caught ]] || break; sleep 0.1; done; cat /run/one/caught; rm /run/one/calls",
      `mkdir -p "$HOME/.opennebula-kubernetes" && echo '{}' >"$HOME/.opennebula-kubernetes/missed"
      echo 'rm "$HOME/.opennebula-kubernetes/missed" && echo caught >/run/one/caught' >$LIBRARY/roles/catch-up`,
    );
    expect(stdout).to.equal("caught\n");
  });

  it("comes an hour after it has locked machines, and not before", async () => {
    const { stdout } = await beside(
      bad,
      `until_last time; sleep 0.3; look; touch -d '2 hours ago' /run/one/check.json
      for ((try = 0; try < 400; try++)); do [[ $(look) != 2 ]] || break; sleep 0.1; done; sleep 0.3; look; rm /run/one/calls`,
    );
    expect(stdout).to.equal("1\n2\n");
  });

  it("comes when a machine has gone off during its backup", async () => {
    const pool = (lcm: number): string => `<VM><ID>7</ID><LCM_STATE>${lcm}</LCM_STATE></VM>`;
    const { stdout } = await beside(
      good,
      `calls() { for ((try = 0; try < 400; try++)); do [[ $(look) != "$1" ]] || break; sleep 0.1; done; sleep 0.3; look; }
      # Until the whole answer was read, and another one begun.
      seen() { local begun=$(wc -l </run/one/reads); until (($(wc -l </run/one/reads) >= begun + 3)); do sleep 0.1; done; }
      calls 1; for state in 69 3 16; do echo "\${pools[state]}" >/run/one/pool; seen; done; look; echo "\${pools[0]}" >/run/one/pool; calls 2; rm /run/one/calls`,
      `pools=([0]='${pool(0)}' [3]='${pool(3)}' [16]='${pool(16)}' [69]='${pool(69)}')
      echo "\${pools[3]}" >/run/one/pool
      : >/run/one/reads
      ruby() { echo >>/run/one/reads; cat /run/one/pool; }
      export -f ruby`,
    );
    expect(stdout).to.equal("1\n1\n2\n");
  });

  it("says in the log which machine is in danger", async () => {
    const { stderr } = await beside(bad, "until_last time");
    expect(stderr).to.contain("sshd: danger: web7 runs twice.\n");
  });

  it("keeps the last result when a later comparison fails", async () => {
    const former = `echo '{"findings":[],"time":"2026-01-01T00:00:00Z"}' >/run/one/check.json`;
    await beside("echo 'failed: oned is silent' >&2; exit 1", "until_last error", former);
    const { time, error, findings } = last();
    expect([time, error, findings]).to.deep.equal(["2026-01-01T00:00:00Z", "oned is silent", []]);
  });

  it("is left to the pod that leads", async () => {
    const { stdout } = await beside(good, "sleep 0.5; look", ": >/run/one/members");
    expect(stdout).to.equal("0\n");
    const leading = ": >/run/one/members; : >/run/one/leader";
    expect((await beside(good, "until_last time", leading)).stdout).to.equal("--lock\n");
  });

  it("comes at once after a restore, until every hypervisor has said what runs there", async () => {
    const machine = `{"severity":"lost","kind":"unknown-machine","sentence":"one-9 runs on kvm1."}`;
    const { stdout, stderr } = await beside(
      `echo '{"findings":[${machine}]}'`,
      `until_last "the database is old: kvm2 is missing"; touch /run/one/kvm2
      for ((try = 0; try < 400; try++)); do grep -q unknown.: /run/one/check.json || break; sleep 0.1; done`,
      `nc() { :; }
      export -f nc
      sed 's/^  //' >$LIBRARY/agreement/restored.rb <<'RUBY'
  compared, back = "/run/one/compared", File.exist?("/run/one/kvm2")
  if ARGV.empty? then puts("the database is old") unless File.exist?(compared)
  elsif back then File.write(compared, "")
  else puts("kvm2 is missing")
  end
RUBY`,
    );
    expect(stdout).to.match(/^(--lock\n){2,}$/);
    expect(stderr).to.contain(
      "sshd: nothing starts or moves by itself, since the database is old: kvm2 is missing\n",
    );
    expect(stderr).to.contain("sshd: one-9 runs on kvm1.\n");
    expect(last()).not.to.have.property("unknown");
  });

  it("reports why a comparison after a restore can't be completed", async () => {
    const { stderr } = await beside(
      good,
      `until_last "database or disk is full"; sleep 0.2`,
      `nc() { :; }
      export -f nc
      echo 'ARGV.empty? ? puts("the database is old") : abort("failed: database or disk is full")' \\
        >$LIBRARY/agreement/restored.rb`,
    );
    expect(last()).to.have.property("unknown", "the database is old: database or disk is full");
    expect(stderr).not.to.contain("oned is silent");
  });

  it("asks for a restore once a minute, also while a comparison is wanted", async () => {
    const { stdout } = await beside(
      good,
      `for ((try = 0; try < 400; try++)); do [[ ! -e /run/one/asked ]] || break; sleep 0.1; done; sleep 0.5
      wc -l </run/one/asked`,
      `nc() { :; }
      export -f nc
      : >/run/one/check-wanted
      echo 'File.write("/run/one/asked", "asked\\n", mode: "a")' >$LIBRARY/agreement/restored.rb`,
      { OPENNEBULA_CHECK_SECONDS: "1000", OPENNEBULA_TROUBLE_SECONDS: "60" },
    );
    expect(stdout).to.equal("1\n");
  });
});
