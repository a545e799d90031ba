import { expect } from "chai";
import { Library } from "../../support/library";

/** A name for which no server is asked. */
const nowhere = "kvm..";

describe("The pod that has the front-end watch its hypervisors", () => {
  const scripts = Library.forChapter("ruby", "jq");

  it("tells the next leader which hosts are silent already, and waits for no event", async () => {
    // In the place of ssh: the first leader dies soon, and the second one ends the test. In between, kvm2 dies.
    const hosts = ["kvm3", "kvm4"].map((name) => ({ name, address: "127.0.0.1", sshPort: 1 }));
    const plan = { afterSeconds: 5, hosts: [{ name: "kvm2", address: nowhere }, ...hosts] };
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
      "waiting until oneadmin can log in to one by SSH: Connection refused",
    );
    expect(plans[1]).to.match(/"awake":\{"kvm3":\[9\d,\d\]\}/);
    expect(stdout).not.to.match(/EVENT|SILENT|AWAKE/);
  });

  // Each failed login ended a part of the program, which deleted the keys. Then nobody watched the hypervisors.
  it("keeps its files, however often the front-end can't be reached", async () => {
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

  for (const [what, reached, told] of [
    ["tells of a silent host when it reaches the others", 2, /^SILENT {"kvm1":\d+}\n$/],
    ["says nothing when it reaches no host itself", 0, /^$/],
  ] as const) {
    it(`${what}, while there is no leader`, async () => {
      const hosts = ["kvm1", "kvm2", "kvm3"].map((name, place) => {
        const isReached = place > 0 && place <= reached;
        return { name, address: isReached ? "127.0.0.1" : nowhere, sshPort: 1 };
      });
      // It looks once, a second after kvm1 was silent for the leader.
      const plan = { afterSeconds: 5, hosts, silent: { kvm1: 1 } };
      const { code, stdout, stderr } = await scripts.script(`
        echo 'def sleep(*) = exit' >/tmp/once.rb
        ruby -r /tmp/once.rb /usr/local/lib/opennebula-kubernetes/recovery/observe.rb <<<'${JSON.stringify(plan)}'`);
      expect(stdout).to.match(told);
      expect({ code, stderr }).to.deep.equal({ code: 0, stderr: "" });
    });
  }

  it("hears when the pod that watched leads no longer", async () => {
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
      "watching the hosts: if one is silent for 5 s and proven to be off, its virtual machines start elsewhere",
      ...["SILENT {}", "this pod doesn't lead any more", "code 75", ""],
    ]);
  });
});
