import { type ChildProcess, spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { expect } from "chai";
import { eventually } from "../../support/docker";
import { Library } from "../../support/library";
import { freeAddress } from "../../support/listen";
import { RedfishController } from "../../support/redfishController";
import { rubyOutput } from "../../support/ruby";
import { scratchForEach } from "../../support/scratch";
import { executableOnPath } from "../../support/searchPath";
import { skipWithout } from "../../support/skip";

const uuid = "4c4c4544-0042-3510-8052-b7c04f305731";
const login = { user: "fence", password: "canary" };

describe("A power control that we didn't write", () => {
  const scripts = Library.forChapter("ruby");
  const scratch = scratchForEach();
  const ipmitool = executableOnPath("ipmitool", process.env) ?? "ipmitool";
  const started: ChildProcess[] = [];

  /** Starts a program that plays one, on the loopback interface; what it returns gives all that this has written. */
  function run(command: string, args: readonly string[]): () => string {
    const part = spawn(command, args, { stdio: ["ignore", "pipe", "ignore"] });
    let output = "";
    part.stdout.on("data", (text: Buffer) => (output += text.toString()));
    started.push(part);
    return () => output;
  }

  afterEach(async () => {
    const running = started.splice(0).filter(({ exitCode }) => exitCode === null);
    await Promise.all(
      running.map(async (part) => {
        if (part.kill()) await once(part, "exit");
      }),
    );
  });

  /** What each of these says, for a power control with such settings. */
  async function said(settings: object, ...calls: string[]): Promise<string[]> {
    const code = `
      require "json"
      power = Recovery::Power.of(JSON.parse(${JSON.stringify(JSON.stringify(settings))}))
      ${calls.map((call) => `begin; p(${call}); rescue Problem => e; puts e.message; end`).join("\n")}`;
    return (await rubyOutput(scripts, ["recovery/power"], code)).split("\n");
  }

  describe("is a power switch, which", () => {
    skipWithout("snmpsim-command-responder", "fence_apc_snmp", "snmpget");

    /** One of APC with the outlets 1 and 2, by SNMP; answers with its port. */
    async function powerSwitch(): Promise<string> {
      // Names of PowerNet-MIB: sPDUOutletCtl gives and takes the state, 1 for on and 2 for off, and sPDUOutletCtlName the name.
      const [state, name] = ["3", "4"].map((column) => `1.3.6.1.4.1.318.1.1.4.4.2.1.${column}`);
      const data = [
        "1.3.6.1.2.1.1.2.0|6|1.3.6.1.4.1.318.1.3.4.1",
        ...[1, 2].map((outlet) => `${state}.${outlet}|2:writecache|value=1`),
        ...[1, 2].map((outlet) => `${name}.${outlet}|4|Outlet ${outlet}`),
      ];
      scratch.write("snmp/public.snmprec", `${data.join("\n")}\n`);
      const socket = createSocket("udp4").bind(0, "127.0.0.1");
      await once(socket, "listening");
      const { port } = socket.address();
      socket.close();
      const own = ["--process-user=root", "--process-group=root", "--logging-method=stdout"];
      const folders = [`--data-dir=${scratch.at("snmp")}`, `--cache-dir=${scratch.path}`];
      const endpoint = `--agent-udpv4-endpoint=127.0.0.1:${port}`;
      const output = run("snmpsim-command-responder", [...own, ...folders, endpoint]);
      await eventually("the power switch listens", () =>
        Promise.resolve(/Listening/.test(output())),
      );
      return String(port);
    }

    it("switches an outlet off, and proves nothing for one that it doesn't have", async () => {
      const ipport = await powerSwitch();
      const options = { ip: "127.0.0.1", ipport, community: "public", snmp_version: "2c" };
      const control = (plug: string, more = {}): object => ({
        agent: "fence_apc_snmp",
        options: { ...options, plug, ...more },
      });
      const calls = ["power.fault", "power.switch_off", "power.off?"];
      expect(await said(control("1"), ...calls)).to.deep.equal(["nil", "nil", "true"]);
      expect(await said(control("Outlet 2"), "power.off?")).to.deep.equal(["false"]);
      // The agent calls everything "off" that isn't "on".
      expect((await said(control("9"), "power.switch_off"))[0]).to.match(/was never tried while/);
      const lacking = await said(control("1", { snmpwalk_path: "/nowhere" }), "power.fault");
      expect(lacking).to.deep.equal([
        `"fence_apc_snmp doesn't say whether it is on: the image lacks /nowhere, which it needs"`,
      ]);
    });
  });

  describe("is a controller with IPMI, which", () => {
    skipWithout("ipmi_sim", "ipmitool");

    /** One whose port is always the same; answers with its address. */
    function controller(guid: string): string {
      const digits = guid.replaceAll("-", "");
      const address = `127.62.${process.pid % 250}.${1 + started.length}`;
      const power = scratch.write("power", "1\n");
      const chassis = `#!/bin/bash\n[[ $2 == get ]] && echo "power:$(<${power})" || echo "$4" >${power}\n`;
      const control = scratch.write("chassis", chassis, 0o700);
      const settings = `name "server"
        set_working_mc 0x20
        chassis_control "${control} 0x20"
        startlan 1
          addr ${address} 623
          priv_limit admin
          allowed_auths_operator md5
          guid ${digits}
        endlan
        user 2 true "fence" "canary" operator 10\n`;
      const commands = `mc_setbmc 0x20
        mc_add 0x20 0 no-device-sdrs 0x23 9 8 0x9f 0x1291 0xf02
        mc_set_guid 0x20 ${digits}
        mc_enable 0x20\n`;
      const files = ["-c", scratch.write("lan.conf", settings.replace(/^ +/gm, ""))];
      files.push("-f", scratch.write("commands", commands.replace(/^ +/gm, "")));
      // The simulator doesn't say which ciphers it knows, and ipmitool would ask for seconds each time.
      scratch.write("bin/ipmitool", `#!/bin/bash\nexec ${ipmitool} -C 3 "$@"\n`, 0o700);
      process.env["PATH"] = `${scratch.at("bin")}:${process.env["PATH"]}`;
      run("ipmi_sim", ["-n", ...files, "-s", scratch.path]);
      return address;
    }

    it("switches its own server off, whatever the order of its GUID", async () => {
      const ipmi = controller(uuid);
      const other = 'power.switch_off("11111111-2222-3333-4444-555555555555")';
      const calls = [other, "power.off?", `power.switch_off("${uuid}")`, "power.certain"];
      const [foreign, ...others] = await said({ ipmi, ...login }, ...calls);
      expect(foreign).to.match(/^its power control is that of another server, with the UUID 4445/);
      expect(others).to.deep.equal(["false", "nil", "true"]);
      const own = "00000000-0000-0000-0000-ac1f6b123456";
      const odd = { ipmi: controller(own), ...login };
      expect(await said(odd, `power.fault("${own}")`, "power.certain")).to.deep.equal([
        "nil",
        "true",
      ]);
    });
  });

  describe("is a controller with Redfish, which", () => {
    skipWithout("sushy-emulator");

    /** One that has one system; answers with its address. */
    async function emulator(): Promise<string> {
      const address = await freeAddress();
      const [host = "", port = ""] = address.split(":");
      const system = `{'uuid': '${uuid}', 'name': 'kvm1', 'power_state': 'On', 'nics': []}`;
      const lines = [
        "SUSHY_EMULATOR_FAKE_DRIVER = True",
        `SUSHY_EMULATOR_FAKE_SYSTEMS = [${system}]`,
        `SUSHY_EMULATOR_STATE_DIR = '${scratch.path}'`,
      ];
      const settings = scratch.write("sushy.conf", `${lines.join("\n")}\n`);
      run("sushy-emulator", ["--config", settings, "-i", host, "-p", port]);
      await eventually("the controller answers", () =>
        fetch(`http://${address}/redfish/v1/Systems`).then(
          ({ ok }) => ok,
          () => false,
        ),
      );
      return address;
    }

    it("answers as the one of our tests does", async () => {
      const controller = new RedfishController();
      await controller.start();
      const calls = [`power.fault("${uuid}")`, `power.switch_off("${uuid}")`, "power.off?"];
      const says = (address: string): Promise<string[]> =>
        said({ redfish: `http://${address}`, ...login }, ...calls);
      // One after the other, since each script begins with empty folders.
      const real = await says(await emulator());
      const ours = await says(controller.address);
      controller.stop();
      expect(real).to.deep.equal(["nil", "nil", "true"]);
      expect(ours).to.deep.equal(real);
    });
  });
});
