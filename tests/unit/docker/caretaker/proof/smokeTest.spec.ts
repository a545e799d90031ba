import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { useTools } from "../../../../support/mocha/tools";
import { runRuby } from "../../../../support/scripts/ruby";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";
import { createTempDir } from "../../../../support/util/tempDir";

const proxy = `:tproxy:
- :service_port: 5030
  :remote_addr: 192.0.2.7
  :remote_port: 5031
`;

describe("The smoke test", () => {
  const scripts = ScriptSandbox.forSuite("ruby", "gem:aws-sdk-s3");

  it("distinguishes failed steps from impossible steps, and continues", async () => {
    const code = `
      step = Proof::Step.new("Each")
      good = step.try(%w[a b c]) do |one|
        raise Proof::Step::Impossible, "is alone" if one == "b"
        raise Problem, "has no room" if one == "c"
        "runs"
      end
      puts good, step.to_h[:results].map { |one| one.values_at(:subject, :state, :text).join(" ") }`;
    const file = "/usr/local/lib/opennebula-kubernetes/proof/step.rb";
    const { stdout } = await scripts.script(`ruby -r ${file} -e "$CODE"`, "", { CODE: code });
    expect(stdout.trim().split("\n")).to.deep.equal([
      "a",
      "a proven runs",
      "b impossible is alone",
      "c failed has no room",
    ]);
  });

  for (const [target, endpoint, address] of [
    ["the endpoint that VMs use", "http://203.0.113.5:5030/", '"http://203.0.113.5:5030"'],
    [
      "the target of the hosts' transparent proxy",
      "http://169.254.16.9:5030",
      '"http://192.0.2.7:5031"',
    ],
    ["no address if no endpoint is configured", undefined, "nil"],
  ] as const) {
    it(`calls OneGate at ${target}`, async () => {
      const settings = endpoint === undefined ? "" : `ONEGATE_ENDPOINT = "${endpoint}"`;
      const code = `
        { "/tmp/oned" => ${JSON.stringify(settings)}, "/tmp/proxy" => ${JSON.stringify(proxy)} }.each { |file, text| File.write(file, text) }
        p Proof::Gate.new("/tmp/oned", "/tmp/proxy").instance_variable_get(:@address)`;
      expect(await runRuby(scripts, ["proof/gate.rb"], code)).to.equal(address);
    });
  }

  describe("cleanup", () => {
    useTools("restic", "gem:nokogiri", "gem:webrick");

    it("deletes its repository unless it has backups of an earlier VM", async () => {
      const code = `
        def (VmBackup::Datastore).show(*) = { "ID" => 101, "RESTIC_PASSWORD" => "a-password" }
        repositories = VmBackup::Repositories.new(VmBackup::Datastore.show, [])
        File.write("saved", "x")
        places = %w[7 8].map { |name| repositories.store(name).address }
        places.each { |place| FileUtils.mkdir_p(place) }
        %w[7 8].each { |name| repositories.repository(name).must("no", "init") }
        repositories.repository("7").must("no", "backup", "saved")
        %w[7 8].each { |name| Proof::SavedMachine.new(nil).send(:forget, 101, name) }
        p places.map { |place| File.exist?(place) }`;
      const output = await runRuby(scripts, ["proof/saved_machine.rb"], code);
      expect(output).to.equal("[true, false]");
    });
  });

  describe("console check", () => {
    useTools("gem:nokogiri");

    for (const [response, result] of [
      ["echo RFB 003.008", "responds on port 5901"],
      ["echo SSH-2.0-OpenSSH", "is not VNC"],
      ["echo stdio forwarding failed >&2; exit 255", "stdio forwarding failed"],
    ] as const) {
      it(`reports "${result}" through an SSH tunnel`, async () => {
        const bin = createTempDir();
        const ssh = `#!/bin/sh\ncase "$*" in *"-W 127.0.0.1:5901 -- kvm1") ${response} ;; esac`;
        writeFileSync(join(bin, "ssh"), ssh, { mode: 0o755 });
        const xml = "<VM><TEMPLATE><GRAPHICS><PORT>5901</PORT></GRAPHICS></TEMPLATE></VM>";
        const code = `
          ENV["PATH"] = "${bin}:#{ENV["PATH"]}"
          machine = Struct.new(:info).new(Nokogiri::XML("${xml}").root)
          puts((Proof::Console.greeting(Struct.new(:name, :machine).new("kvm1", machine)) rescue $!.message))`;
        const files = ["runtime/cloud.rb", "proof/console.rb"];
        expect(await runRuby(scripts, files, code)).to.contain(result);
      });
    }
  });
});
