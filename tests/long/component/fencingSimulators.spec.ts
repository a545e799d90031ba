import { type ChildProcess, spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { expect } from "chai";
import { useTools } from "../../support/mocha/tools";
import { runRuby } from "../../support/scripts/ruby";
import { ScriptSandbox } from "../../support/scripts/scriptSandbox";
import { findFreeLoopbackAddress } from "../../support/servers/fakeHttpServer";
import { FakeRedfishBmc } from "../../support/servers/fakeRedfishBmc";
import { eventually } from "../../support/util/eventually";
import { findExecutableOnPath } from "../../support/util/findExecutable";
import { useTempDir } from "../../support/util/tempDir";

const uuid = "4c4c4544-0042-3510-8052-b7c04f305731";
const credentials = { user: "fence", password: "canary" };

describe("fencing with third-party simulators", () => {
  const scripts = ScriptSandbox.forSuite("ruby");
  const scratch = useTempDir();
  const ipmitool = findExecutableOnPath("ipmitool", process.env) ?? "ipmitool";
  const started: ChildProcess[] = [];

  /** Starts a simulator on the loopback interface. Returns a function that returns its output so far. */
  function startSimulator(command: string, args: readonly string[]): () => string {
    const child = spawn(command, args, { stdio: ["ignore", "pipe", "ignore"] });
    let output = "";
    child.stdout.on("data", (text: Buffer) => (output += text.toString()));
    started.push(child);
    return () => output;
  }

  afterEach(async () => {
    const running = started.splice(0).filter(({ exitCode }) => exitCode === null);
    await Promise.all(
      running.map(async (child) => {
        if (child.kill()) await once(child, "exit");
      }),
    );
  });

  /** Evaluates Ruby calls on a fencing device with the given settings, and returns one line for each call. */
  async function evaluate(settings: object, ...calls: string[]): Promise<string[]> {
    const code = `
      require "json"
      power = Recovery::Power.of(JSON.parse(${JSON.stringify(JSON.stringify(settings))}))
      ${calls.map((call) => `begin; p(${call}); rescue Problem => e; puts e.message; end`).join("\n")}`;
    return (await runRuby(scripts, ["recovery/power"], code)).split("\n");
  }

  describe("SNMP PDU", () => {
    useTools("snmpsim-command-responder", "fence_apc_snmp", "snmpget");

    /** Starts a simulated APC PDU with outlets 1 and 2, and returns its SNMP port. */
    async function startPdu(): Promise<string> {
      // In PowerNet-MIB, sPDUOutletCtl is the writable state (1 is on, 2 is off), and sPDUOutletCtlName is the name.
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
      const flags = ["--process-user=root", "--process-group=root", "--logging-method=stdout"];
      const directories = [`--data-dir=${scratch.resolve("snmp")}`, `--cache-dir=${scratch.path}`];
      const endpoint = `--agent-udpv4-endpoint=127.0.0.1:${port}`;
      const output = startSimulator("snmpsim-command-responder", [
        ...flags,
        ...directories,
        endpoint,
      ]);
      await eventually("the PDU listens", () => Promise.resolve(/Listening/.test(output())));
      return String(port);
    }

    it("switches an outlet off, and doesn't confirm fencing for an unknown outlet", async () => {
      const ipport = await startPdu();
      const options = { ip: "127.0.0.1", ipport, community: "public", snmp_version: "2c" };
      const buildSettings = (plug: string, overrides = {}): object => ({
        agent: "fence_apc_snmp",
        options: { ...options, plug, ...overrides },
      });
      const calls = ["power.fault", "power.switch_off", "power.off?"];
      expect(await evaluate(buildSettings("1"), ...calls)).to.deep.equal(["nil", "nil", "true"]);
      expect(await evaluate(buildSettings("Outlet 2"), "power.off?")).to.deep.equal(["false"]);
      // The fence agent reports every state other than "on" as "off".
      expect((await evaluate(buildSettings("9"), "power.switch_off"))[0]).to.match(
        /was never tested while/,
      );
      const withoutSnmpwalk = await evaluate(
        buildSettings("1", { snmpwalk_path: "/nowhere" }),
        "power.fault",
      );
      expect(withoutSnmpwalk).to.deep.equal([
        `"fence_apc_snmp doesn't report the power state: the image doesn't include /nowhere, which the fence agent needs"`,
      ]);
    });
  });

  describe("IPMI BMC", () => {
    useTools("ipmi_sim", "ipmitool");

    /**
     * Starts ipmi_sim and returns its address. The IPMI port is fixed, so each BMC gets a distinct loopback address.
     */
    function startBmc(guid: string): string {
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
      // The simulator doesn't list its cipher suites, so ipmitool would spend seconds on that query in every call.
      scratch.write("bin/ipmitool", `#!/bin/bash\nexec ${ipmitool} -C 3 "$@"\n`, 0o700);
      process.env["PATH"] = `${scratch.resolve("bin")}:${process.env["PATH"]}`;
      startSimulator("ipmi_sim", ["-n", ...files, "-s", scratch.path]);
      return address;
    }

    it("powers off only the matching server, in either byte order of the GUID", async () => {
      const ipmi = startBmc(uuid);
      const other = 'power.switch_off("11111111-2222-3333-4444-555555555555")';
      const calls = [
        other,
        "power.off?",
        `power.switch_off("${uuid}")`,
        `power.verified?("${uuid}")`,
      ];
      const [foreign, ...others] = await evaluate({ ipmi, ...credentials }, ...calls);
      expect(foreign).to.match(/^its fencing device is that of another server, with UUID 4445/);
      expect(others).to.deep.equal(["false", "nil", "true"]);
      const secondUuid = "00000000-0000-0000-0000-ac1f6b123456";
      const secondBmc = { ipmi: startBmc(secondUuid), ...credentials };
      expect(
        await evaluate(
          secondBmc,
          `power.fault("${secondUuid}")`,
          `power.verified?("${secondUuid}")`,
        ),
      ).to.deep.equal(["nil", "true"]);
    });
  });

  describe("Redfish BMC", () => {
    useTools("sushy-emulator");

    /** Starts sushy-emulator with one system, and returns its address. */
    async function startEmulator(): Promise<string> {
      const address = await findFreeLoopbackAddress();
      const [host = "", port = ""] = address.split(":");
      const system = `{'uuid': '${uuid}', 'name': 'kvm1', 'power_state': 'On', 'nics': []}`;
      const lines = [
        "SUSHY_EMULATOR_FAKE_DRIVER = True",
        `SUSHY_EMULATOR_FAKE_SYSTEMS = [${system}]`,
        `SUSHY_EMULATOR_STATE_DIR = '${scratch.path}'`,
      ];
      const settings = scratch.write("sushy.conf", `${lines.join("\n")}\n`);
      startSimulator("sushy-emulator", ["--config", settings, "-i", host, "-p", port]);
      await eventually("the emulator responds", () =>
        fetch(`http://${address}/redfish/v1/Systems`).then(
          ({ ok }) => ok,
          () => false,
        ),
      );
      return address;
    }

    it("gives the same results as the fake RedfishController", async () => {
      const controller = new FakeRedfishBmc();
      await controller.start();
      const calls = [`power.fault("${uuid}")`, `power.switch_off("${uuid}")`, "power.off?"];
      const evaluateAt = (address: string): Promise<string[]> =>
        evaluate({ redfish: `http://${address}`, ...credentials }, ...calls);
      // Run these sequentially, because each script starts by emptying the shared directories.
      const real = await evaluateAt(await startEmulator());
      const fake = await evaluateAt(controller.address);
      controller.stop();
      expect(real).to.deep.equal(["nil", "nil", "true"]);
      expect(fake).to.deep.equal(real);
    });
  });
});
