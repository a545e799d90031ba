import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("Host name resolution for VM consoles", () => {
  const scripts = ScriptSandbox.forSuite();

  it("resolves all names in parallel, because pod startup waits for the result", async () => {
    // The stub resolver responds only once all three queries are in flight.
    const { stdout, stderr } = await scripts.script(
      `. "$LIBRARY/load" configuration/hosts
      getent() {
        local tries
        : >"/tmp/asked-$2"
        for ((tries = 0; tries < 40; tries++)); do
          if [[ $(ls /tmp | grep -c asked-) == 3 ]]; then
            [[ $2 == lost.example.net ]] || echo "192.0.2.\${2//[!0-9]/} STREAM $2"
            return
          fi
          sleep 0.05
        done
      }
      printf '%s\\n' "a1.example.net kvm1" "lost.example.net kvm2" "a3.example.net kvm3" >/tmp/hosts
      resolved /tmp/hosts | sort
      resolved /tmp/none`,
    );
    expect(stdout).to.equal("192.0.2.1 kvm1\n192.0.2.3 kvm3\n");
    expect(stderr).to.match(/failed to resolve lost\.example\.net\. .* on kvm2 won't open/);
  });
});
