import { expect } from "chai";
import { hostsOf, showHosts } from "../../../../../cli/lib/frontend/hostStatus";
import { shell } from "../../../../../components/util";
import { PlayedScripts } from "../../../../support/playedScripts";

const long = "x".repeat(9000);
const numbers = [...Array(40).keys()];
const templates: Readonly<Record<number, string>> = {
  2: "<MAINTENANCE>patch</MAINTENANCE><WAITING_PATCHES>0</WAITING_PATCHES><WAITING_RESTART>YES</WAITING_RESTART>",
  3: `<ERROR><![CDATA[Fri Jan  2 03:04:05 2026 : Error monitoring Host kvm3 (3): "no" & ${long}]]></ERROR>`,
};
const element = (id: number): string =>
  `<HOST><ID>${id}</ID><NAME>kvm${id}</NAME><STATE>${id === 3 ? 3 : 2}</STATE>` +
  `<TEMPLATE>${templates[id] ?? ""}<NOTE>${long}</NOTE></TEMPLATE></HOST>`;
const records = `<MONITORING><TIMESTAMP>1767323045</TIMESTAMP><ID>1</ID></MONITORING>`;

describe("The command that status runs for the hypervisors", () => {
  const scripts = new PlayedScripts();
  const answers = {
    "hostpool.info": `<HOST_POOL>${[...numbers].reverse().map(element).join("")}</HOST_POOL>`,
    "hostpool.monitoring": `<MONITORING_DATA>${records}</MONITORING_DATA>`,
  };
  const run = (cloud: object) =>
    scripts.run(shell`export RUBYOPT="-r$FIXTURE"; ${showHosts()}`, cloud);

  it("prints each of many hosts whole, however long their descriptions are", async () => {
    const { stdout } = await run({ answers });
    const hosts = hostsOf(stdout);
    expect(hosts.map(({ id }) => id)).to.deep.equal(numbers);
    expect(hosts[1]).to.include({
      name: "kvm1",
      state: "on",
      lastMonitored: "2026-01-02T03:04:05Z",
    });
    const patched = { maintenance: "patch", waitingPatches: 0, waitsForRestart: true };
    expect(hosts[2]).to.deep.equal({ name: "kvm2", id: 2, state: "on", ...patched });
    expect(hosts[3]).to.include({ state: "err", error: `"no" & ${long}` });
  });

  it("fits into an address that proxies take", () => {
    expect(encodeURIComponent(showHosts().join(" "))).to.have.length.below(6000);
  });

  it("prints nothing without hosts, and one line where oned refuses", async () => {
    expect(hostsOf((await run({})).stdout)).to.deep.equal([]);
    const refused = await run({ login: "oneadmin:another" });
    expect(refused.code).to.equal(1);
    expect(refused.stderr).to.equal(
      "one.hostpool.monitoring: [one.hostpool.monitoring] User couldn't be authenticated, aborting call.\n",
    );
  });
});
