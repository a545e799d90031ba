import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("TLS certificate reload", () => {
  const scripts = ScriptSandbox.forSuite("openssl", "ruby");

  it("picks up a new certificate after the key file was temporarily missing", async () => {
    const { stdout } = await scripts.script(
      `export OPENNEBULA_CERTIFICATE_SECONDS=0.05
      . "$LIBRARY/load" edge/certificate
      replace_certificate() { true; }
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
});
