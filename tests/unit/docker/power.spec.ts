import { expect } from "chai";
import { Library } from "../../support/library";
import { RedfishController, slashed } from "../../support/redfishController";
import { rubyOutput } from "../../support/ruby";

const library = "/usr/local/lib/opennebula-kubernetes";

/** Ruby that prints what became of a block. */
const outcome = (code: string): string =>
  `begin; puts((${code}).inspect); rescue Problem => e; puts "problem: #{e.message}"; end`;

/** A time of its own, in which nothing but waiting takes any. */
const quickly = `
  class Recovery::Power
    def now = @time.to_f
    def sleep(seconds) = @time = now + seconds
  end`;

describe("Power control", () => {
  const scripts = Library.forChapter("ruby");

  const ruby = (code: string): Promise<string> =>
    rubyOutput(scripts, ["recovery/power"], `${quickly}\n${code}`);

  describe("by Redfish", () => {
    let controller = new RedfishController();
    beforeEach(async () => {
      controller = new RedfishController();
      await controller.start();
    });
    afterEach(() => {
      controller.stop();
    });

    const power = (more = "", password = "canary"): string =>
      `power = Recovery::Power.of({ "redfish" => "http://${controller.address}", "user" => "fence", "password" => "${password}"${more} })`;
    const uuid = "4c4c4544-0042-3510-8052-b7c04f305731";
    const off = (id = uuid): string => outcome(`power.switch_off("${id}")`);

    it("switches a host off, and takes only its word for it", async () => {
      const code = `${power()}; ${outcome("power.fault")}; ${off()}; ${outcome("power.fault")}`;
      expect(await ruby(code)).to.match(
        /^nil\nnil\n"its power control is that of another server, since it says \\"off\\"/,
      );
      expect(controller.state).to.equal("Off");
      expect(controller.asked).to.include(
        "POST /redfish/v1/Systems/1/Actions/ComputerSystem.Reset with login",
      );
    });

    it("asks whether it may, but not for a host that is off already", async () => {
      const ask = `begin; power.switch_off("${uuid}") { raise "no" }; rescue RuntimeError => e; puts e.message; end`;
      expect(await ruby(`${power()}; ${ask}; ${off()}; ${ask}; puts "end"`)).to.equal(
        "no\nnil\nend",
      );
    });

    it("isn't deceived by a controller that says off for a moment after its own restart", async () => {
      controller.readings = ["Off", "Off", "Off"];
      expect(await ruby(`${power()}; ${off()}`)).to.equal("nil");
      expect(controller.state).to.equal("Off");
    });

    it("takes no off for a proof that may be another server's, if it was never tried", async () => {
      controller.state = "Off";
      const tried = outcome("power.switch_off(nil, nil, power.place.digest)");
      const [before, after] = (await ruby(`${power()}; ${off("")}; ${tried}`)).split("\n");
      expect(before).to.match(/^problem: its power control says "off", but it was never tried/);
      expect(after).to.equal("nil");
    });

    it("takes no answer for a proof that isn't one", async () => {
      const wrong = [[], { Members: "none" }, { Members: [null, 7] }, { PowerState: null }];
      const answers = wrong.map((body) => JSON.stringify(body));
      controller.habit = (_, response) => {
        response.end(answers.shift());
        return true;
      };
      const all = await ruby(`${power()}; ${wrong.map(() => off()).join("; ")}`);
      expect(all).to.match(/^(problem: .*(\n|$)){4}$/);
    });

    it("leaves another server on, whatever the order of the UUID's bytes", async () => {
      const other = "11111111-2222-3333-4444-555555555555";
      const mixed = "44454c4c-4200-1035-8052-b7c04f305731";
      const state = "puts power.instance_variable_get(:@control).off?";
      const unchecked = `${power(', "checkServer" => false')}; ${off(other)}`;
      const code = `${power()}; ${off(other)}; ${state}; ${off(mixed)}; ${state}`;
      expect(await ruby(code)).to.match(
        /^problem: its power control is that of another server, with the UUID 4C4C4544-.*\nfalse\nnil\ntrue$/,
      );
      controller.state = "On";
      expect(await ruby(unchecked)).to.equal("nil");
      expect(controller.state).to.equal("Off");
    });

    it("has no proof where the controller refuses, isn't there, or has several systems", async () => {
      controller.members = ["/redfish/v1/Systems/a", "/redfish/v1/Systems/b/"];
      const nobody = 'power = Recovery::Power.of("redfish" => "http://127.0.0.1:1")';
      const controls = [power("", "other"), nobody, power(), power(', "system" => "B"')];
      const answers = await ruby(controls.map((control) => `${control}; ${off()}`).join("; "));
      expect(answers.split("\n")[0]).to.match(/^problem: .* at 127.0.0.1 refuses: 401/);
      expect(answers.split("\n")[1]).to.match(/doesn't answer/);
      expect(answers.split("\n")[2]).to.match(/has the systems a, b; name its own/);
      expect(answers.split("\n")[3]).to.equal("nil");
    });

    it("follows redirects on the same host, and repeats an order only where it may", async () => {
      for (const code of [301, 307, 308]) {
        controller.state = "On";
        controller.habit = slashed(code);
        expect(await ruby(`${power()}; ${off()}`), String(code)).to.match(
          code === 301 ? /^problem: its power control at 127.0.0.1 refuses: 301/ : /^nil$/,
        );
        expect(controller.state).to.equal(code === 301 ? "On" : "Off");
      }
      controller.habit = undefined;
      const front = new RedfishController();
      await front.start();
      front.habit = slashed(308, `http://${controller.address}`);
      controller.state = "On";
      const moved = power().replace(controller.address, front.address);
      expect(await ruby(`${moved}; ${off()}`)).to.equal("nil");
      front.stop();
    });

    it("never shows the login to another host", async () => {
      const other = new RedfishController();
      await other.start();
      controller.habit = slashed(308, `http://${other.address.replace("127.0.0.1", "localhost")}`);
      expect(await ruby(`${power()}; ${off()}`)).to.match(
        /^problem: its power control at 127.0.0.1 leads to http:\/\/localhost: give that address/,
      );
      expect(other.asked).to.deep.equal([]);
      other.stop();
    });

    it("waits for no controller that dawdles, and reads no answer without an end", async () => {
      const limits = `
        Recovery::Redfish.send(:remove_const, :WHOLE)
        Recovery::Redfish::WHOLE = 1`;
      let timer: NodeJS.Timeout | undefined;
      controller.habit = (_, response) => {
        timer = setInterval(() => response.write(" "), 100);
        return true;
      };
      expect(await ruby(`${limits}; ${power()}; ${off()}`)).to.match(/doesn't answer/);
      clearInterval(timer);
      controller.habit = (_, response) => {
        const fill = (): void => {
          while (!response.destroyed && response.write(" ".repeat(100_000)));
        };
        response.on("drain", fill);
        fill();
        return true;
      };
      expect(await ruby(`${power()}; ${off()}`)).to.match(/it sends more than 2 MB/);
    });
  });

  it("finds out in time which program an image lacks", async () => {
    const script = `ROLE=power LIBRARY=${library} PATH=/nowhere "$BASH" ${library}/roles/power`;
    const { code, stderr } = await scripts.script(script);
    expect(code).to.equal(1);
    expect(stderr).to.equal(
      "power: the image lacks fence_ipmilan gnutls-cli ipmitool snmpget telnet\n",
    );
  });

  it("gives agents their options on standard input, and IPMI its password in no argument", async () => {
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

  it("takes a server for off only if its agent says so", async () => {
    const code = `
      class Command; def self.run(*, **) = new(OUT, "", Struct.new(:exitstatus) { def success? = false }.new(2)); end
      OUT = +""
      power = Recovery::Power.of("agent" => "fence_apc")
      off = -> { power.switch_off(nil, nil, power.place.digest) }
      ${outcome("off.call")}
      OUT << "Status: OFF"
      ${outcome("off.call")}`;
    expect(await ruby(code)).to.match(/^problem: fence_apc doesn't say whether it is on.*\nnil$/);
  });

  it("knows its server by the UUID, whichever order ipmitool takes it for", async () => {
    // What the server says, and what ipmitool prints of the same bytes, in the four orders of controllers.
    const own = "30373237-3331-3243-5a4a-303130303439";
    const printed = [
      ...["37323730-3133-4332-5a4a-303130303439", own],
      ...["30303439-3031-5a4a-4332-313337323730", "30303439-3031-5a4a-3243-333130373237"],
      "3934303031304A5A3243333130373237",
    ];
    const all = [...printed, "30373237-3331-3243-5a4a-303130303438"];
    const code = `print ${JSON.stringify(all)}.map { |each| Recovery::Identity.same?("${own}", each) }`;
    expect(await ruby(code)).to.equal("[true, true, true, true, true, false]");
  });

  it("logs in by IPMI with the role that switching takes, and as administrator where it must", async () => {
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
        2.times { ${outcome("control.off?")} }
      end`;
    const refused = ["OPERATOR", /RAKP 2 HMAC is invalid/];
    const lines = (await ruby(code)).split("\n");
    const wanted = [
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
    expect(lines).to.have.length(wanted.length);
    for (const [place, line] of wanted.entries()) expect(lines[place]).to.match(new RegExp(line));
  });
});
