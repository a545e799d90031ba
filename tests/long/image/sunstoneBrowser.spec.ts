import { expect } from "chai";
import type { Context } from "mocha";
import type { RunningContainer } from "../../image/support/runningContainer";
import { usePod } from "../../image/support/suiteHooks";
import { docker } from "../../support/image/docker";
import { getTestImage } from "../../support/image/testImage";
import { requireInitialized } from "../../support/mocha/requireInitialized";
import { skipBecause } from "../../support/mocha/skip";
import { Browser, getBrowserSkipReason } from "../../support/servers/browser";
import { addGpuHost, gpu } from "../../support/servers/gpuHost";
import { addPciDevice, logIn } from "../../support/servers/sunstone";
import { eventually } from "../../support/util/eventually";
import { TestCa } from "../../support/util/testCa";

async function requireRealFireEdge(context: Context): Promise<void> {
  if ((await getTestImage()).isStub) skipBecause(context, "the stub of FireEdge has no login");
}

describe("Sunstone in a browser over TLS", () => {
  const pod = usePod();
  const ca = new TestCa();
  let browser: Browser | undefined;
  let oned: RunningContainer;
  let origin: string;

  before(async function () {
    const skipReason = getBrowserSkipReason();
    if (skipReason !== undefined) skipBecause(this, skipReason);
    const address = await pod.address();
    origin = `https://${address}:12616`;
    const files = Object.entries(await ca.issue([address]));
    for (const [name, content] of files) await pod.write(`tls/${name}`, content);
    // By default, oned lets only administrators choose a PCI device.
    await pod.write(
      "settings/settings",
      String.raw`/etc/one/oned.conf rm VM_RESTRICTED_ATTR "\"PCI\""`,
    );
    oned = await pod.boot({ OPENNEBULA_HIDDEN_ROLES: "oned fireedge" });
    await (await pod.start("fireedge")).waitUntilHealthy("fireedge");
    const tls = await pod.start("tls", { OPENNEBULA_TLS_PORTS: "12616=2616" });
    await eventually("the TLS proxy is healthy", () => tls.isHealthy("tls"));
  });

  beforeEach(async () => {
    browser = await Browser.create(ca.certificate);
  });
  afterEach(() => browser?.close());

  const logInAs = (user: string) => logIn(requireInitialized(browser), origin, user, pod.password);
  const run = (script: string) => docker(["exec", oned.container, "bash", "-c", script]);

  it("loads", async () => {
    const page = await requireInitialized(browser).open(`${origin}/fireedge/sunstone`);
    expect(await page.title()).to.match(/OpenNebula|Sunstone|FireEdge/i);
  });

  it("lets oneadmin log in", async function () {
    await requireRealFireEdge(this);
    const page = await logInAs("oneadmin");
    // The zone name comes from oned, so this covers more than FireEdge.
    await page.locator("[data-cy=header-zone-button]", { hasText: "OpenNebula" }).waitFor();
    expect(await page.locator("[data-cy=dashboard-panel]").count()).to.equal(1);
  });

  it("lets a tenant pick a GPU of a host that the tenant can't see", async function () {
    await requireRealFireEdge(this);
    await run(`${addGpuHost}
      oneuser create alice ${pod.password}
      onetemplate create --name small --cpu 1 --memory 128
      onetemplate chown small alice users`);
    const page = await logInAs("alice");
    await addPciDevice(page, "small", gpu.DEVICE_NAME, "1146 (L40S-2B)");
    const device: unknown = JSON.parse(
      await run("onetemplate show small --json | jq '[.VMTEMPLATE.TEMPLATE.PCI] | flatten[0]'"),
    );
    expect(device).to.include({
      VENDOR: gpu.VENDOR,
      DEVICE: gpu.DEVICE,
      PROFILE: "1146 (L40S-2B)",
    });
  });
});
