import { expect } from "chai";
import { parseHosts, listHostsCommand } from "../../../../../cli/lib/frontend/hypervisors";
import { shell } from "../../../../../components/util";
import { FakeCloudScripts } from "../../../../support/scripts/fakeCloudScripts";

const long = "x".repeat(9000);
const ids = [...Array(40).keys()];
const templates: Readonly<Record<number, string>> = {
  2: "<MAINTENANCE>patch</MAINTENANCE><WAITING_PATCHES>0</WAITING_PATCHES><WAITING_RESTART>YES</WAITING_RESTART>",
  3: `<ERROR><![CDATA[Fri Jan  2 03:04:05 2026 : Error monitoring Host kvm3 (3): "no" & ${long}]]></ERROR>`,
};
const buildHostXml = (id: number): string =>
  `<HOST><ID>${id}</ID><NAME>kvm${id}</NAME><STATE>${id === 3 ? 3 : 2}</STATE>` +
  `<TEMPLATE>${templates[id] ?? ""}<NOTE>${long}</NOTE></TEMPLATE></HOST>`;
const records = `<MONITORING><TIMESTAMP>1767323045</TIMESTAMP><ID>1</ID></MONITORING>`;

describe("host status script", () => {
  const scripts = new FakeCloudScripts();
  const answers = {
    "hostpool.info": `<HOST_POOL>${[...ids].reverse().map(buildHostXml).join("")}</HOST_POOL>`,
    "hostpool.monitoring": `<MONITORING_DATA>${records}</MONITORING_DATA>`,
  };
  const run = (cloud: object) =>
    scripts.run(shell`export RUBYOPT="-r$FIXTURE"; ${listHostsCommand}`, cloud);

  it("prints every host in full, even with long templates", async () => {
    const { stdout } = await run({ answers });
    const hosts = parseHosts(stdout);
    expect(hosts.map(({ id }) => id)).to.deep.equal(ids);
    expect(hosts[1]).to.include({
      name: "kvm1",
      state: "on",
      lastMonitored: "2026-01-02T03:04:05Z",
    });
    const patched = { maintenance: "patch", waitingPatches: 0, waitsForRestart: true };
    expect(hosts[2]).to.deep.equal({ name: "kvm2", id: 2, state: "on", ...patched });
    expect(hosts[3]).to.include({ state: "err", error: `"no" & ${long}` });
  });

  it("prints an empty list without hosts, and a one-line error if oned rejects the credentials", async () => {
    expect(parseHosts((await run({})).stdout)).to.deep.equal([]);
    const rejected = await run({ login: "oneadmin:another" });
    expect(rejected.code).to.equal(1);
    expect(rejected.stderr).to.equal(
      "one.hostpool.monitoring: [one.hostpool.monitoring] User couldn't be authenticated, aborting call.\n",
    );
  });
});
