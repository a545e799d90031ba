import { expect } from "chai";
import { fakeOnedPrelude, runRuby } from "../../../../support/scripts/ruby";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

describe("The fencing device drill", () => {
  const scripts = ScriptSandbox.forSuite("gem:nokogiri");

  /**
   * Returns the template updates for a host whose device reports Off and that accepts only the first `logins` SSH
   * logins.
   */
  function runDrill(logins: number, printed = ""): Promise<string> {
    const code = `
      Command.define_singleton_method(:ssh) { |*, **| @asked = @asked.to_i + 1; new(ENV["PRINTED"], "", Struct.new(:success?).new(@asked <= ${logins})) }
      oned = PlayedOned.new
      oned.add_host("kvm7", id: 7)
      control = Struct.new(:off?, :uuid).new(true, "")
      Recovery::Drill.new(oned, { "kvm7" => Recovery::Power.new(control) }).look
      puts oned.calls.map { |_, _, template| template }`;
    return runRuby(scripts, ["recovery/drill"], fakeOnedPrelude + code, { PRINTED: printed });
  }

  it("checks every reachable host, and records its UUID", async () => {
    const code = `
      uuid = "4c4c4544-0042-3510-8052-b7c04f305731"
      class Command; def self.ssh(host, *words, **)
        new("<system><entry name='uuid'>4C4C4544-0042-3510-8052-B7C04F305731</entry></system>", "", Struct.new(:success?).new(host != "kvm4"))
      end; end
      oned = PlayedOned.new
      (1..4).each { |id| oned.add_host("kvm#{id}", id: id, state: id == 3 ? 4 : 2) }
      control = Struct.new(:off?, :uuid)
      powers = (1..4).to_h { |id| ["kvm#{id}", Recovery::Power.new(control.new(false, id == 1 ? uuid : uuid.reverse))] }
      Recovery::Drill.new(oned, powers).look
      p(*oned.objects["host"].values.map(&:template))`;
    const lines = (await runRuby(scripts, ["recovery/drill"], fakeOnedPrelude + code)).split("\n");
    expect(lines).to.include(
      "kvm2 can't be fenced: its fencing device is that of another server, with UUID 137503f40c7b-2508-0153-2400-4454c4c4 instead of 4c4c4544-0042-3510-8052-b7c04f305731: correct the address in `powerControl`, or set `powerControl.checkServer: false` if the BMC reports a wrong UUID",
    );
    expect(lines.filter((line) => line.startsWith('{"SYSTEM_UUID"'))).to.have.length(2);
    expect(lines.join()).not.to.match(/kvm[34]/);
  });

  it("detects a device of another server if the host is on", async () => {
    expect(await runDrill(2))
      .to.contain("POWER_FAULT")
      .and.to.contain("another server");
  });

  it("detects an NFSv3 datastore whose server would keep the locks of a failed host", async () => {
    const directory = scripts.path("/var/lib/one/datastores/0");
    const mount = (options: string): string => `${directory} rw,${options},proto=tcp\n`;
    expect(await runDrill(1, mount("vers=3"))).to.contain("<RECOVERY_NFS3>YES");
    const others = `${mount("vers=4.2")}${mount("vers=3,nolock")}/mnt rw,vers=3\n`;
    expect(await runDrill(1, others)).not.to.contain("YES");
  });

  it("reports no fault if the host failed during the drill", async () => {
    expect(await runDrill(1)).to.equal("");
  });
});
