import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("Lock.take_over", () => {
  const scripts = ScriptSandbox.forSuite("ruby");

  it("terminates the enrollment of an interrupted `up` and its child processes instead of waiting", async () => {
    const { stdout } = await scripts.script(
      `run() {
        ruby -r $LIBRARY/runtime/lock.rb -e '
          $stdout.sync = true
          Lock.take_over("enrolment", "ending the other") { puts "begun"; system(ARGV[0]) }' "$1"
      }
      coproc { run "sleep 77 || sleep 77" || echo "$?"; }
      exec {other}<&"\${COPROC[0]}"
      read -r begun <&"$other"
      echo "$begun"
      run true
      read -r code <&"$other"
      echo "$code"`,
    );
    expect(stdout).to.equal("begun\nending the other\nbegun\n143\n");
  });
});
