import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("TLS certificate reload", () => {
  const scripts = ScriptSandbox.forSuite("openssl", "ruby");

  it("picks up a new certificate after the key file was temporarily missing", async () => {
    const { stdout } = await scripts.script(
      `export OPENNEBULA_CERTIFICATE_SECONDS=0.05
      . "$LIBRARY/load" edge/certificate
      call_haproxy() { echo Success; }
      mkdir -p /etc/opennebula/tls && cd /etc/opennebula/tls
      make() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=one -keyout "$1.key" -out "$1.crt" 2>/dev/null; }
      until_said() {
        local tries
        for ((tries = 0; tries < 200; tries++)); do
          ! grep -q "$1" /tmp/said || return 0
          kill -0 "$follower" || return 0
          sleep 0.05
        done
      }
      make tls && make next
      checksum=$(hash_certificate)
      watch_certificate "$checksum" &>/tmp/said &
      follower=$!
      rm tls.key
      until_said "isn't readable"
      mv next.key tls.key && mv next.crt tls.crt
      until_said "reloaded the certificate"
      kill "$follower" || true
      cat /tmp/said`,
    );
    expect(stdout).to.match(/tls\.key isn't readable\. Mount the Secret/);
    expect(stdout).to.match(/reloaded the certificate: serial=/);
  });

  // Bash's clock is an ordinary variable once it is unset, and Ruby's gets the same value.
  const withClock = `export OPENNEBULA_CERTIFICATE_SECONDS=0.05
    . "$LIBRARY/load" edge/certificate
    mkdir -p /etc/opennebula/{tls,tls-ca} && cd /etc/opennebula
    issue() { openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout "$1/tls.key" -out "$1/tls.crt" "\${@:2}" 2>/dev/null; }
    issue tls-ca -subj /CN=ca -days 7300
    issue tls -subj /CN=one -days 730 -CA tls-ca/tls.crt -CAkey tls-ca/tls.key -addext subjectAltName=DNS:one.example.net
    start=$EPOCHSECONDS; unset EPOCHSECONDS
    echo 'def Time.now = at(Integer(ENV["CLOCK"]))' >clock.rb
    move_clock() { EPOCHSECONDS=$((start + $1 * 86400)); export CLOCK=$EPOCHSECONDS RUBYOPT="-r$PWD/clock.rb"; }
    verify() { openssl verify -attime "$EPOCHSECONDS" -verify_hostname one.example.net -CAfile tls-ca/tls.crt "$SERVED" &>/dev/null && echo valid || echo invalid; }
    call_haproxy() { echo Success; }`;

  it("serves a valid certificate when it starts, however late that is", async () => {
    const { stdout } = await scripts.script(`${withClock}
      for days in 1 486 487 731 7000; do
        move_clock "$days"; install_certificate
        echo "$(verify) $(cmp -s "$CERTIFICATE" "$SERVED" && echo same || echo renewed) $(((renew_at - valid_from) * 3 / 2 / 86400))"
      done`);
    expect(stdout.trim().split("\n")).to.deep.equal([
      ...Array.from({ length: 2 }, () => "valid same 730"),
      ...Array.from({ length: 3 }, () => "valid renewed 730"),
    ]);
  });

  it("renews the certificate while it runs, but only with the key of its own CA", async () => {
    const { stdout } = await scripts.script(`${withClock}
      watch() {
        move_clock 1; install_certificate; move_clock 1000
        watch_certificate "$(hash_certificate)" &>/tmp/said &
        until grep -qs reloaded /tmp/said; do sleep 0.05; done
        kill $!; rm /tmp/said; verify
      }
      watch
      issue tls-ca -subj /CN=ca -days 7300
      watch`);
    expect(stdout).to.equal("valid\ninvalid\n");
  });
});
