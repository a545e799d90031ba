import { inflateSync } from "node:zlib";
import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";
import { FakeOned } from "../../../../support/servers/fakeOned";

const host = (id: number, state: number, more = ""): string =>
  `<HOST><ID>${id}</ID><NAME>kvm${id}</NAME><STATE>${state}</STATE><IM_MAD>kvm</IM_MAD>` +
  `<HOST_SHARE><TOTAL_CPU>${state === 2 ? 1600 : 0}</TOTAL_CPU><TOTAL_MEM>0</TOTAL_MEM></HOST_SHARE>` +
  `<TEMPLATE>${more}</TEMPLATE></HOST>`;
const vm = (id: number, on: number, state = 3): string =>
  `<VM><ID>${id}</ID><LCM_STATE>${state}</LCM_STATE><DEPLOY_ID>one-${id}</DEPLOY_ID><TEMPLATE><VCPU>2</VCPU><MEMORY>1024</MEMORY>` +
  `</TEMPLATE><HISTORY_RECORDS><HISTORY><HID>${on}</HID></HISTORY></HISTORY_RECORDS></VM>`;
const answers: Readonly<Record<string, string>> = {
  "hostpool.info":
    `<HOST_POOL>${host(0, 0)}${host(1, 2)}` +
    `${host(2, 0, "<SIMULATED_FAILURE>No route to host</SIMULATED_FAILURE>")}</HOST_POOL>`,
  "vmpool.info": `<VM_POOL>${vm(7, 1)}${vm(8, 1, 6)}</VM_POOL>`,
};

const simulation = "/usr/local/lib/opennebula-kubernetes/simulation";

describe("The simulated hosts", () => {
  const scripts = ScriptSandbox.forSuite("ruby", "gem:nokogiri");
  const oned = FakeOned.forSuite(({ method }) => answers[method] ?? "");

  /** Reads `count` messages from the monitor driver, and returns their payloads by "TYPE RESULT ID". */
  async function runMonitorDriver(
    requests: readonly string[],
    count: number,
    prepare = "",
  ): Promise<Map<string, string>> {
    const { stdout, stderr } = await scripts.script(
      `mkdir -p ~/.one && echo oneadmin:secret >~/.one/one_auth
      export ONE_XMLRPC=http://127.0.0.1:${oned.port}/RPC2
      ${prepare}
      coproc ruby ${simulation}/hypervisors.rb
      printf '%s\\n' ${requests.map((request) => `'${request}'`).join(" ")} >&"\${COPROC[1]}"
      for ((i = 0; i < ${count}; i++)); do read -r -t 20 -u "\${COPROC[0]}" line && echo "$line"; done
      echo FINALIZE >&"\${COPROC[1]}"
      wait "$COPROC_PID" 2>/dev/null || true`,
    );
    const lines = stdout.trim().split("\n");
    expect(lines, stderr).to.have.length(count);
    return new Map(
      lines.map((line) => {
        const [type, result, id, , text = ""] = line.split(" ");
        const plain = text === "" ? "" : inflateSync(Buffer.from(text, "base64")).toString();
        return [`${type} ${result} ${id}`, plain];
      }),
    );
  }

  it("report only for the hosts that monitord starts monitoring", async () => {
    const requests = ["INIT", "START_MONITOR - 0 0 x", "START_MONITOR - 2 0 x"];
    const messages = await runMonitorDriver(requests, 5);
    expect([...messages.keys()]).to.have.members([
      "INIT SUCCESS -",
      ...["SYSTEM_HOST SUCCESS 0", "MONITOR_HOST SUCCESS 0", "START_MONITOR SUCCESS 0"],
      "MONITOR_HOST FAILURE 2",
    ]);
    expect(messages.get("SYSTEM_HOST SUCCESS 0")).to.match(/^TOTALCPU=3200$/m);
    expect(messages.get("MONITOR_HOST FAILURE 2")).to.equal("No route to host");
  });

  it("keep the capacity of a host from a restored database, and report metrics for its VMs", async () => {
    const messages = await runMonitorDriver(["START_MONITOR - 1 0 x"], 3);
    expect([...messages.keys()]).to.have.members([
      "MONITOR_HOST SUCCESS 1",
      "MONITOR_VM SUCCESS 1",
      "START_MONITOR SUCCESS 1",
    ]);
    const [cpu = 0, free = 0] = ["USEDCPU", "FREECPU"].map((key) =>
      Number(
        new RegExp(`^${key}=(\\d+)$`, "m").exec(messages.get("MONITOR_HOST SUCCESS 1") ?? "")?.[1],
      ),
    );
    expect(cpu + free).to.equal(1600);
    expect(messages.get("MONITOR_VM SUCCESS 1")).to.match(/^VM=\[ID="7",DEPLOY_ID="one-7",.*\]\n$/);
  });

  it("report the state of VMs that the simulation started or stopped", async () => {
    const known = `ruby -r ${simulation}/machines -e "m = Simulation::Machines.new; m.start(7, 'kvm1'); m.stop(8, 'kvm1')"`;
    const messages = await runMonitorDriver(["START_MONITOR - 1 0 x"], 4, known);
    const state = (id: number, text: string): string =>
      `VM=[ID="${id}",DEPLOY_ID="one-${id}",STATE="${text}"]\n`;
    expect(messages.get("STATE_VM SUCCESS 1")).to.equal(state(7, "RUNNING") + state(8, "POWEROFF"));
  });
});

describe("The simulated VMs", () => {
  const scripts = ScriptSandbox.forSuite("ruby");

  const data = (host: string, target = ""): string =>
    Buffer.from(`<A><HOST>${host}</HOST><MIGR_HOST>${target}</MIGR_HOST></A>`).toString("base64");

  /** Sends the messages to the VM driver in order, and returns the responses and the final value of `expression`. */
  async function runVmDriver(
    messages: readonly string[],
    expression: string,
    prepare = "",
  ): Promise<string> {
    const { stdout, stderr } = await scripts.script(
      `mkdir -p /var/lib/one/datastores && cd ${simulation}
      machines() { ruby -r ./machines -e "m = Simulation::Machines.new; $1"; }
      ${prepare}
      coproc ruby machine_driver.rb
      for message in ${messages.map((message) => `'${message}'`).join(" ")}; do
        echo "$message" >&"\${COPROC[1]}"
        read -r -t 20 -u "\${COPROC[0]}" line && echo "$line"
      done
      echo FINALIZE >&"\${COPROC[1]}"
      machines 'puts ${expression}'`,
    );
    return `${stdout}${stderr}`.trim();
  }

  it("each get their own response in a burst", async () => {
    const vms = Array.from({ length: 30 }, (_, id) => id);
    const { stdout } = await scripts.script(
      `mkdir -p /var/lib/one/datastores && cd ${simulation}
      coproc ruby machine_driver.rb
      printf 'DEPLOY %s ${data("kvm1")}\\n' ${vms.join(" ")} >&"\${COPROC[1]}"
      for _ in ${vms.join(" ")}; do read -r -t 5 -u "\${COPROC[0]}" line && echo "$line"; done
      echo FINALIZE >&"\${COPROC[1]}"`,
    );
    expect(stdout.trim().split("\n")).to.have.members(
      vms.map((id) => `DEPLOY SUCCESS ${id} one-${id}`),
    );
  });

  it("run on at most one host after each action", async () => {
    const messages = [
      "INIT",
      `DEPLOY 7 ${data("kvm1")}`,
      `MIGRATE 7 ${data("kvm1", "kvm2")}`,
      `DEPLOY 7 ${data("kvm2")}`,
      `DEPLOY 8 ${data("kvm1")}`,
      `SHUTDOWN 8 ${data("kvm1")}`,
    ];
    expect(await runVmDriver(messages, "m.all.sort.inspect, m.doubles.size")).to.equal(
      [
        ...["INIT SUCCESS - -", "DEPLOY SUCCESS 7 one-7", "MIGRATE SUCCESS 7 one-7"],
        "DEPLOY FAILURE 7 VM 7 is already running on kvm2",
        ...["DEPLOY SUCCESS 8 one-8", "SHUTDOWN SUCCESS 8 one-8"],
        ...['[["7", ["kvm2"]], ["8", []]]', "0"],
      ].join("\n"),
    );
  });

  it("are reported if they run on two hosts", async () => {
    const messages = [`DEPLOY 7 ${data("kvm1")}`, `RESTORE 7 ${data("kvm2")}`];
    expect(await runVmDriver(messages, "m.doubles")).to.match(/7 starts on kvm2 and runs on kvm1$/);
  });

  it("stop with their host, which rejects deployments while it is off", async () => {
    const prepare = `machines "m.start(7, 'kvm1'); m.switch_off('kvm1')"`;
    const messages = [`DEPLOY 8 ${data("kvm1")}`];
    expect(await runVmDriver(messages, "m.all.sort.inspect", prepare)).to.equal(
      'DEPLOY FAILURE 8 ssh: connect to host kvm1 port 22: No route to host\n[["7", []]]',
    );
  });

  it("fail on demand, once for each line of the fault file", async () => {
    const prepare = `mkdir -p /var/lib/one/datastores/.simulation/orders
      printf '%s\\n' failure 0.1 >/var/lib/one/datastores/.simulation/orders/deploy`;
    const messages = Array.from({ length: 3 }, (_, id) => `DEPLOY ${id} ${data("kvm1")}`);
    expect(await runVmDriver(messages, "m.all.keys.sort.inspect", prepare)).to.equal(
      [
        "DEPLOY FAILURE 0 This failure was injected.",
        ...["DEPLOY SUCCESS 1 one-1", "DEPLOY SUCCESS 2 one-2", '["1", "2"]'],
      ].join("\n"),
    );
  });
});

describe("The simulated storage", () => {
  const scripts = ScriptSandbox.forSuite("bash", "base64", "xmllint", "ruby");

  async function monitorDatastore(datastore: string): Promise<string> {
    const xml = `<DS_DRIVER_ACTION_DATA><DATASTORE>${datastore}</DATASTORE></DS_DRIVER_ACTION_DATA>`;
    const { stdout } = await scripts.script(
      `mkdir -p datastore/fs && install -m 0755 ${simulation}/storage simulation
      ln -sfn ../../simulation datastore/fs/monitor
      datastore/fs/monitor 1`,
      Buffer.from(xml).toString("base64"),
    );
    return stdout;
  }

  it("keeps the size of a datastore unless its template overrides it", async () => {
    const known = "<TOTAL_MB>500</TOTAL_MB><USED_MB>123</USED_MB>";
    expect(await monitorDatastore(known)).to.equal("USED_MB=123\nTOTAL_MB=500\nFREE_MB=377\n");
    const overrides =
      "<SIMULATED_TOTAL_MB><![CDATA[16000000]]></SIMULATED_TOTAL_MB><SIMULATED_USED_MB>15999999</SIMULATED_USED_MB>";
    expect(await monitorDatastore(`${known}<TEMPLATE>${overrides}</TEMPLATE>`)).to.equal(
      "USED_MB=15999999\nTOTAL_MB=16000000\nFREE_MB=1\n",
    );
  });
});
