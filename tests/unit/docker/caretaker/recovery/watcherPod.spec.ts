import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

/** An invalid hostname, which fails to resolve without a DNS query. */
const invalidHostname = "kvm..";

describe("The failover watcher pod", () => {
  const scripts = ScriptSandbox.forSuite("jq", "gem:nokogiri");

  it("passes the unresponsive hosts to the next leader, and doesn't block on events", async () => {
    // The ssh stub simulates a first leader that exits early and a second leader that ends the test. kvm2 fails in
    // between.
    const hosts = ["kvm3", "kvm4"].map((name) => ({ name, address: "127.0.0.1", sshPort: 1 }));
    const plan = { afterSeconds: 5, hosts: [{ name: "kvm2", address: invalidHostname }, ...hosts] };
    const { stdout, stderr } = await scripts.script(`
      export LIBRARY=/usr/local/lib/opennebula-kubernetes ROLE=recovery-watch TMPDIR=/tmp/role OPENNEBULA_FRONT_END=one
      mkdir -p $TMPDIR /tmp/bin /etc/opennebula/{credentials,hostkey,recovery}
      echo key | tee /etc/opennebula/credentials/ssh-private-key /etc/opennebula/hostkey/ssh_host_key.pub >/dev/null
      echo '${JSON.stringify(plan, null, 1)}' >/etc/opennebula/recovery/recovery.json
      cat >/tmp/bin/ssh <<'SSH'
#!/bin/bash
read -r plan
if [[ -e /tmp/second && ( ! -e /tmp/refused || $plan != *silent*kvm2* ) ]]; then
  touch /tmp/refused
  echo 'Connection refused' >&2
  exit 255
fi
echo "$plan" >>/tmp/plans
[[ ! -e /tmp/second ]] || { kill "$(</tmp/role.pid)"; exit; }
touch /tmp/second
echo 'SILENT {"kvm1":2}'
echo 'AWAKE {"kvm3":[90,1]}'
echo 'EVENT {"reason":"HostSilent"}'
SSH
      chmod +x /tmp/bin/ssh
      PATH=/tmp/bin:$PATH timeout 50 bash $LIBRARY/roles/recovery-watch 2>&1 &
      echo $! >/tmp/role.pid
      wait $! || true
      cat /tmp/plans`);
    expect(stderr).to.equal("");
    const plans = stdout.split("\n").filter((line) => line.startsWith("{"));
    expect(plans[0]).to.equal(JSON.stringify({ ...plan, silent: {}, awake: {} }));
    expect(plans[1]).to.match(/"silent":\{"kvm2":\d+,"kvm1":([2-9]|\d\d)\}/);
    expect(stdout).to.contain(
      "waiting until oneadmin can log in to one over SSH: Connection refused",
    );
    expect(plans[1]).to.match(/"awake":\{"kvm3":\[9\d,\d\]\}/);
    expect(stdout).not.to.match(/EVENT|SILENT|AWAKE/);
  });

  // Regression test: the exit trap ran in a subshell after each failed login and deleted the keys, which left the hosts
  // unwatched.
  it("keeps its files however often the front-end is unreachable", async () => {
    const { stdout } = await scripts.script(`
      TMPDIR=$(mktemp -d)
      eval "$(grep '^trap ' /usr/local/lib/opennebula-kubernetes/roles/recovery-watch)"
      for _ in {1..300}; do
        sleep 9 < <(:) > >(:) &
        kill $!
      done
      wait
      [[ -d $TMPDIR ]] && echo there`);
    expect(stdout).to.equal("there\n");
  });

  for (const [title, reached, expected] of [
    ["reports an unresponsive host if it reaches the other hosts", 2, /^SILENT {"kvm1":\d+}\n$/],
    ["reports nothing if it reaches no host", 0, /^$/],
  ] as const) {
    it(`${title} while there is no leader`, async () => {
      const hosts = ["kvm1", "kvm2", "kvm3"].map((name, index) => {
        const isReached = index > 0 && index <= reached;
        return { name, address: isReached ? "127.0.0.1" : invalidHostname, sshPort: 1 };
      });
      // Polls once, a second after kvm1 stopped responding to the leader.
      const plan = { afterSeconds: 5, hosts, silent: { kvm1: 1 } };
      const { code, stdout, stderr } = await scripts.script(`
        echo 'def sleep(*) = exit' >/tmp/once.rb
        ruby -r /tmp/once.rb /usr/local/lib/opennebula-kubernetes/recovery/observe.rb <<<'${JSON.stringify(plan)}'`);
      expect(stdout).to.match(expected);
      expect({ code, stderr }).to.deep.equal({ code: 0, stderr: "" });
    });
  }

  it("is notified when the watching replica loses leadership", async () => {
    const { stdout, stderr } = await scripts.script(`
      library=/usr/local/lib/opennebula-kubernetes
      cat >/tmp/oned.rb <<'RUBY'
class Oned
  def call(*) = "<HOST_POOL/>"
  def document(*) = Nokogiri::XML(call)
end
RUBY
      touch /run/one/members /run/one/leader
      plan='{"afterSeconds":5,"hosts":[],"silent":{"kvm1":9}}'
      { ruby -r nokogiri -r $library/runtime/oned -r /tmp/oned.rb $library/caretaker.rb recover watch || echo "code $?"; } < <(echo "$plan" && exec sleep 20 2>/dev/null) &
      until [[ -s /tmp/begun ]]; do sleep 0.1; ls /run/one/recovery.lock >/tmp/begun 2>/dev/null || true; done
      sleep 1
      rm /run/one/leader
      wait $!`);
    expect(stderr).to.equal("");
    expect(stdout.split("\n")).to.deep.equal([
      "monitoring the hosts: the VMs of a host fail over when it has been unresponsive for 5 s and is confirmed fenced",
      ...["SILENT {}", "this pod is no longer the leader", "code 75", ""],
    ]);
  });
});
