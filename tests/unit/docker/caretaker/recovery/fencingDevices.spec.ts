import { expect } from "chai";
import { runRuby } from "../../../../support/scripts/ruby";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";
import {
  FakeRedfishBmc,
  redirectToTrailingSlash,
} from "../../../../support/servers/fakeRedfishBmc";

const library = "/usr/local/lib/opennebula-kubernetes";

/** Returns Ruby that prints the value of an expression, or the message of its `Problem`. */
const printOutcome = (code: string): string =>
  `begin; puts((${code}).inspect); rescue Problem => e; puts "problem: #{e.message}"; end`;

/** A fake clock that advances only during `sleep`. */
const fakeClock = `
  class Recovery::Power
    def now = @time.to_f
    def sleep(seconds) = @time = now + seconds
  end`;

describe("A fencing device", () => {
  const scripts = ScriptSandbox.forSuite("ruby");

  const ruby = (code: string): Promise<string> =>
    runRuby(scripts, ["recovery/power"], `${fakeClock}\n${code}`);

  describe("with Redfish", () => {
    let controller = new FakeRedfishBmc();
    beforeEach(async () => {
      controller = new FakeRedfishBmc();
      await controller.start();
    });
    afterEach(() => {
      controller.stop();
    });

    const power = (extraOptions = "", password = "canary"): string =>
      `power = Recovery::Power.of({ "redfish" => "http://${controller.address}", "user" => "fence", "password" => "${password}"${extraOptions} })`;
    const uuid = "4c4c4544-0042-3510-8052-b7c04f305731";
    const off = (id = uuid): string => printOutcome(`power.switch_off("${id}")`);

    it("powers a host off, and confirms the power state with the BMC", async () => {
      const code = `${power()}; ${printOutcome("power.fault")}; ${off()}; ${printOutcome("power.fault")}`;
      expect(await ruby(code)).to.match(
        /^nil\nnil\n"its fencing device is that of another server, because it reports \\"off\\"/,
      );
      expect(controller.state).to.equal("Off");
      expect(controller.requests).to.include(
        "POST /redfish/v1/Systems/1/Actions/ComputerSystem.Reset with login",
      );
    });

    it("runs the final safety check unless the host is already off", async () => {
      const switchOffWithVeto = `begin; power.switch_off("${uuid}") { raise "no" }; rescue RuntimeError => e; puts e.message; end`;
      expect(
        await ruby(`${power()}; ${switchOffWithVeto}; ${off()}; ${switchOffWithVeto}; puts "end"`),
      ).to.equal("no\nnil\nend");
    });

    it("isn't misled by a BMC that briefly reports Off after its own restart", async () => {
      controller.readings = ["Off", "Off", "Off"];
      expect(await ruby(`${power()}; ${off()}`)).to.equal("nil");
      expect(controller.state).to.equal("Off");
    });

    it("doesn't trust an Off state from an unverified device, which may belong to another server", async () => {
      controller.state = "Off";
      const verified = printOutcome("power.switch_off(nil, nil, power.place.digest)");
      const [before, after] = (await ruby(`${power()}; ${off("")}; ${verified}`)).split("\n");
      expect(before).to.match(/^problem: its fencing device reports "off", but was never tested/);
      expect(after).to.equal("nil");
    });

    it("doesn't confirm fencing on a malformed response", async () => {
      const invalid = [[], { Members: "none" }, { Members: [null, 7] }, { PowerState: null }];
      const responses = invalid.map((body) => JSON.stringify(body));
      controller.quirk = (_, response) => {
        response.end(responses.shift());
        return true;
      };
      const all = await ruby(`${power()}; ${invalid.map(() => off()).join("; ")}`);
      expect(all).to.match(/^(problem: .*(\n|$)){4}$/);
    });

    it("doesn't power off a server with another UUID, and accepts either UUID byte order", async () => {
      const other = "11111111-2222-3333-4444-555555555555";
      const mixed = "44454c4c-4200-1035-8052-b7c04f305731";
      const state = "puts power.instance_variable_get(:@control).off?";
      const unchecked = `${power(', "checkServer" => false')}; ${off(other)}`;
      const code = `${power()}; ${off(other)}; ${state}; ${off(mixed)}; ${state}`;
      expect(await ruby(code)).to.match(
        /^problem: its fencing device is that of another server, with UUID 4C4C4544-.*\nfalse\nnil\ntrue$/,
      );
      controller.state = "On";
      expect(await ruby(unchecked)).to.equal("nil");
      expect(controller.state).to.equal("Off");
    });

    it("doesn't confirm fencing if the BMC rejects the login, is unreachable, or has several systems", async () => {
      controller.members = ["/redfish/v1/Systems/a", "/redfish/v1/Systems/b/"];
      const unreachable = 'power = Recovery::Power.of("redfish" => "http://127.0.0.1:1")';
      const controls = [power("", "other"), unreachable, power(), power(', "system" => "B"')];
      const responses = await ruby(controls.map((control) => `${control}; ${off()}`).join("; "));
      expect(responses.split("\n")[0]).to.match(
        /^problem: .* at 127.0.0.1 rejected the request: 401/,
      );
      expect(responses.split("\n")[1]).to.match(/doesn't respond/);
      expect(responses.split("\n")[2]).to.match(/has the systems a, b; specify the host's system/);
      expect(responses.split("\n")[3]).to.equal("nil");
    });

    it("follows same-host redirects, and repeats a POST only after 307 and 308", async () => {
      for (const code of [301, 307, 308]) {
        controller.state = "On";
        controller.quirk = redirectToTrailingSlash(code);
        expect(await ruby(`${power()}; ${off()}`), String(code)).to.match(
          code === 301
            ? /^problem: its fencing device at 127.0.0.1 rejected the request: 301/
            : /^nil$/,
        );
        expect(controller.state).to.equal(code === 301 ? "On" : "Off");
      }
      controller.quirk = undefined;
      const proxy = new FakeRedfishBmc();
      await proxy.start();
      proxy.quirk = redirectToTrailingSlash(308, `http://${controller.address}`);
      controller.state = "On";
      const moved = power().replace(controller.address, proxy.address);
      expect(await ruby(`${moved}; ${off()}`)).to.equal("nil");
      proxy.stop();
    });

    it("never sends the credentials to another host", async () => {
      const other = new FakeRedfishBmc();
      await other.start();
      controller.quirk = redirectToTrailingSlash(
        308,
        `http://${other.address.replace("127.0.0.1", "localhost")}`,
      );
      expect(await ruby(`${power()}; ${off()}`)).to.match(
        /^problem: its fencing device at 127.0.0.1 redirects to http:\/\/localhost: if that address is correct/,
      );
      expect(other.requests).to.deep.equal([]);
      other.stop();
    });

    it("aborts slow and endless responses", async () => {
      const limits = `
        Recovery::Redfish.send(:remove_const, :WHOLE)
        Recovery::Redfish::WHOLE = 1`;
      let timer: NodeJS.Timeout | undefined;
      controller.quirk = (_, response) => {
        timer = setInterval(() => response.write(" "), 100);
        return true;
      };
      expect(await ruby(`${limits}; ${power()}; ${off()}`)).to.match(/doesn't respond/);
      clearInterval(timer);
      controller.quirk = (_, response) => {
        const fill = (): void => {
          while (!response.destroyed && response.write(" ".repeat(100_000)));
        };
        response.on("drain", fill);
        fill();
        return true;
      };
      expect(await ruby(`${power()}; ${off()}`)).to.match(/its response exceeds 2 MB/);
    });
  });

  it("reports which fencing programs the image lacks", async () => {
    const script = `ROLE=power LIBRARY=${library} PATH=/nowhere "$BASH" ${library}/roles/power`;
    const { code, stderr } = await scripts.script(script);
    expect(code).to.equal(1);
    expect(stderr).to.equal(
      "power: the image lacks fence_ipmilan gnutls-cli ipmitool snmpget telnet\n",
    );
  });

  it("passes options to fence agents on stdin, and keeps the IPMI password out of argv", async () => {
    const code = `
      class Command; def self.run(*words, input: "", env: {}, **)
        puts words.join(" "), input, env.inspect
        new(words.include?("status") ? "Chassis Power is on" : "", "", Struct.new(:exitstatus) { def success? = exitstatus.zero? }.new(0))
      end; end
      p Recovery::Power.of("agent" => "fence_apc", "password" => "canary", "options" => { "plug" => "7", "ssh" => "1" }).fault
      p Recovery::Power.of("ipmi" => "192.0.2.9", "user" => "fence", "password" => "canary").fault`;
    const lines = (await ruby(code)).split("\n").filter((line) => line !== "");
    const options = ["ssh_options=", "password=canary", "plug=7", "ssh=1"];
    expect(lines.slice(7, 13)).to.deep.equal(["fence_apc", ...options, "action=status"]);
    expect(lines.find((line) => line.startsWith("ipmitool"))).not.to.contain("canary");
  });

  it("treats a server as off only if the fence agent reports it", async () => {
    const code = `
      class Command; def self.run(*, **) = new(OUT, "", Struct.new(:exitstatus) { def success? = false }.new(2)); end
      OUT = +""
      power = Recovery::Power.of("agent" => "fence_apc")
      off = -> { power.switch_off(nil, nil, power.place.digest) }
      ${printOutcome("off.call")}
      OUT << "Status: OFF"
      ${printOutcome("off.call")}`;
    expect(await ruby(code)).to.match(/^problem: fence_apc doesn't report the power state.*\nnil$/);
  });

  it("matches the server's UUID in every byte order that ipmitool prints", async () => {
    // The UUID that the server reports, and ipmitool's output for the four byte orders that BMCs use.
    const uuid = "30373237-3331-3243-5a4a-303130303439";
    const printed = [
      ...["37323730-3133-4332-5a4a-303130303439", uuid],
      ...["30303439-3031-5a4a-4332-313337323730", "30303439-3031-5a4a-3243-333130373237"],
      "3934303031304A5A3243333130373237",
    ];
    const all = [...printed, "30373237-3331-3243-5a4a-303130303438"];
    const code = `print ${JSON.stringify(all)}.map { |each| Recovery::Identity.same?("${uuid}", each) }`;
    expect(await ruby(code)).to.equal("[true, true, true, true, true, false]");
  });

  it("logs in over IPMI as OPERATOR, and falls back to ADMINISTRATOR if required", async () => {
    const code = `
      class Command; def self.run(*words, **)
        role = words[words.index("-L") + 1]
        puts role
        refused = role == ENV["ROLE"] || ENV["ROLE"] == "none"
        text = ENV["ROLE"] == "none" ? "RAKP 2 HMAC is invalid" : "unauthorized role or privilege level requested"
        new(refused ? "" : "Chassis Power is on", refused ? text : "", Struct.new(:exitstatus) { def success? = exitstatus.zero? }.new(refused ? 1 : 0))
      end; end
      %w[ADMINISTRATOR OPERATOR none].each do |role|
        ENV["ROLE"] = role
        control = Recovery::Ipmi.new("ipmi" => "192.0.2.9")
        2.times { ${printOutcome("control.off?")} }
      end`;
    const refused = ["OPERATOR", /RAKP 2 HMAC is invalid/];
    const lines = (await ruby(code)).split("\n");
    const expected = [
      "OPERATOR",
      "false",
      "OPERATOR",
      "false",
      "OPERATOR",
      "ADMINISTRATOR",
      "false",
      "ADMINISTRATOR",
      "false",
      ...refused,
      ...refused,
    ];
    expect(lines).to.have.length(expected.length);
    for (const [index, line] of expected.entries()) expect(lines[index]).to.match(new RegExp(line));
  });
});
