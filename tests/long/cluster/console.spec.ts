import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import type { Page } from "playwright-core";
import { loadBalancerIpAnnotation } from "../../support/cluster/loadBalancer";
import {
  lowCpuServices,
  replicaTestArgs,
  waitForLeaderPod,
} from "../../support/cluster/replicaSettings";
import type { TestFrontEnd } from "../../support/cluster/testFrontEnd";
import { getWorkstationAddress } from "../../support/hosts/testbed";
import { forceDeletePod } from "../../support/kubernetes/kubectl";
import { Cleanup } from "../../support/mocha/cleanup";
import { requireInitialized } from "../../support/mocha/requireInitialized";
import { skipBecause } from "../../support/mocha/skip";
import { projectRoot } from "../../support/projectFiles";
import { Browser, getBrowserSkipReason } from "../../support/servers/browser";
import {
  instantiateTemplate,
  logIn,
  measureColor,
  saveAsTemplate,
  selectObject,
  uploadImage,
} from "../../support/servers/sunstone";
import { eventually } from "../../support/util/eventually";
import type { KvmHost } from "./faults/kvmHost";
import { requireRealHosts, startRealCloud } from "./faults/realCloud";

/** The colors of tests/outside-host/screen-guest.asm, by the key that selects them. */
const colors = { 1: [0, 0, 168], 2: [0, 168, 0], 4: [168, 0, 0], top: [255, 255, 87] };
/** VM IDs: VNC listens on the host's loopback for the first, and on all addresses for the second. The third has no disk. */
const [loopbackVm, openVm, textVm] = [0, 1, 2];
const password = "Password-of-alice";

describe("A VM's console in Sunstone", function () {
  this.timeout(1_200_000);
  const remains = new Cleanup();
  let frontEnd: TestFrontEnd;
  let server: KvmHost;
  let browser: Browser;
  let origin: string;
  /** The guest's boot sector, in Base64. */
  let guest: string;

  before(async function () {
    await requireRealHosts(this);
    const skipReason = getBrowserSkipReason();
    if (skipReason !== undefined) skipBecause(this, skipReason);
    const off = { enabled: false };
    const cloud = await startRealCloud(remains, 1, {
      ...replicaTestArgs,
      // FireEdge keeps its CPU request, so that oned's drivers can't starve it on a busy node.
      services: { ...lowCpuServices, fireedge: {}, hem: off, oneflow: off },
    });
    [frontEnd, server] = [cloud.frontEnd, requireInitialized(cloud.servers[0])];
    // A rule without a target only counts.
    const rule = "-I INPUT ! -i lo -p tcp --dport 5900:5999".split(" ");
    expect((await server.host.exec("iptables", "-w", ...rule)).code).to.equal(0);
    await startVms();
    await startBrowser("http");
    remains.add(() => browser.close());
  });
  afterEach("nothing has connected to the host's VNC ports", async () => {
    const { stdout } = await server.host.exec("iptables", "-w", "-nvxL", "INPUT");
    expect(/^ *(\d+) .*dpts:5900:5999/m.exec(stdout)?.[1], stdout).to.equal("0");
  });
  after(() => remains.run());

  async function startVms(): Promise<void> {
    const source = readFileSync(join(projectRoot, "tests/outside-host/screen-guest.asm"), "utf8");
    const assemble = 'printf %s "$1" >/tmp/guest.asm && nasm -o /tmp/guest /tmp/guest.asm';
    guest = await server.exec("bash", "-c", `${assemble} && base64 /tmp/guest`, "-", source);
    await frontEnd.run(`set -e
      base64 -d <<<'${guest}' >/var/tmp/guest && truncate -s 1M /var/tmp/guest
      oneimage create -d default --name guest --path /var/tmp/guest --type OS --format raw --prefix vd
      timeout 120 sh -c 'until oneimage list | grep -q rdy; do sleep 1; done'
      oneuser create alice ${password}
      for graphics in LISTEN=127.0.0.1,RANDOM_PASSWD=YES LISTEN=0.0.0.0; do
        printf '%s\\n' CPU=0.05 MEMORY=32 'DISK=[IMAGE=guest]' 'OS=[ARCH=x86_64,MACHINE=pc]' "GRAPHICS=[TYPE=VNC,$graphics]" | onevm create
      done
      printf '%s\\n' CPU=0.05 MEMORY=32 'OS=[ARCH=x86_64,MACHINE=pc]' 'GRAPHICS=[TYPE=VNC,LISTEN=127.0.0.1]' | onevm create
      onevm chown 0..2 alice users`);
    const areRunning = async () => (await frontEnd.run("onevm list")).match(/runn/g)?.length === 3;
    await eventually("the VMs run", areRunning, 400, 2000);
  }

  async function startBrowser(scheme: string): Promise<void> {
    origin = `${scheme}://${frontEnd.address}:2616`;
    browser = await Browser.create(scheme === "https" ? frontEnd.ca.certificate : undefined);
    await (await logIn(browser, origin, "alice", password)).close();
  }

  const getConsoleUrl = (vm: number) => `${origin}/fireedge/sunstone/guacamole/${vm}/vnc`;
  const openConsole = (vm: number) => browser.open(getConsoleUrl(vm));

  function waitForColor(page: Page, name: keyof typeof colors): Promise<void> {
    const isShown = async () => (await measureColor(page, colors[name])) > 0.1;
    return eventually(`the console shows the color "${name}"`, isShown, 120, 1000);
  }

  /** Waits for the guest's screen, presses a key, and waits until the guest has reacted. */
  async function useConsole(page: Page, key: 1 | 2 | 4): Promise<void> {
    await waitForColor(page, "top");
    expect(await measureColor(page, colors[key])).to.be.below(0.01);
    await page.mouse.click(640, 450);
    await page.keyboard.press(String(key));
    await waitForColor(page, key);
  }

  /** Waits until the FireEdge container has no tunnel left, not even as a zombie. */
  function waitForNoTunnel(): Promise<void> {
    const hasNone = async () =>
      (await frontEnd.run("pgrep -x ssh || true", "one-0", "fireedge")) === "";
    return eventually("no tunnel is left", hasNone, 60, 2000);
  }

  it("shows the screen and takes keys, for a host whose name doesn't resolve in the pod", async () => {
    expect(await frontEnd.run(`getent hosts ${server.host.name} || true`)).to.equal("");
    const page = await openConsole(loopbackVm);
    await useConsole(page, 1);
    await page.close();
    await waitForNoTunnel();
  });

  // The policies stay in effect for the following tests.
  it("works with the network policies of `access`", async () => {
    const annotations = { [loadBalancerIpAnnotation]: requireInitialized(frontEnd.address) };
    await frontEnd.enroll({
      access: {
        hypervisorRanges: [`${server.host.address}/32`],
        clientRanges: [`${getWorkstationAddress()}/32`, `${frontEnd.address}/32`],
        destinations: [{ range: "192.0.2.1/32" }],
      },
      expose: { type: "LoadBalancer", externalTrafficPolicy: "Local", annotations },
    });
    const page = await openConsole(openVm);
    await useConsole(page, 4);
    await page.close();
  });

  it("uses SSH even if the browser doesn't ask for a tunnel", async () => {
    const page = await browser.open("about:blank");
    await page.addInitScript(`window.WebSocket = class extends WebSocket {
      constructor(url, protocols) {
        super(url.replace(/&rangeports=[^&]*/, ""), protocols);
      }
    }`);
    const socket = page.waitForEvent("websocket", (opened) => opened.url().includes("guacamole"));
    await page.goto(getConsoleUrl(openVm));
    expect((await socket).url()).not.to.contain("rangeports");
    await useConsole(page, 2);
    await page.close();
  });

  it("connects concurrent consoles each to its own VM", async () => {
    const page = await browser.open(`${origin}/fireedge/sunstone`);
    const vms = [openVm, textVm, openVm, textVm, openVm, textVm];
    // guacd reports the screen's width first. It drops a client after 15 s without the keepalive that Sunstone sends.
    const widths = await page.evaluate(`Promise.all([${vms.join()}].map(async (vm) => {
      const { data } = await (await fetch("/fireedge/api/vm/" + vm + "/guacamole/vnc")).json();
      return "${origin.replace("http", "ws")}/fireedge/guacamole?rangeports=5900:65535&token=" + encodeURIComponent(data);
    })).then((urls) => Promise.all(urls.map((url) => new Promise((resolve) => {
      const socket = new WebSocket(url, "guacamole");
      socket.onopen = () => setInterval(() => socket.send("3.nop;"), 5000);
      socket.onmessage = ({ data }) => {
        const [, width] = /4.size,1.0,3.(\\d+)/.exec(data) ?? [];
        if (width) resolve(Number(width));
      };
      socket.onclose = () => resolve("closed");
    }))))`);
    await page.close();
    expect(widths).to.deep.equal(vms.map((vm) => (vm === textVm ? 720 : 640)));
    await waitForNoTunnel();
  });

  it("fails with the cause in the log, and doesn't fall back, if the host forbids forwarding", async () => {
    const options = (text: string) =>
      server.host.runAsRoot(`sed -i 's/^.*ssh-rsa/${text}ssh-rsa/' ~oneadmin/.ssh/authorized_keys`);
    await options("no-port-forwarding ");
    try {
      const page = await openConsole(openVm);
      const failure = new RegExp(`tunnel to VM ${openVm}: .*administratively prohibited`);
      const isLogged = async () => failure.test(await frontEnd.readLog("fireedge"));
      await eventually("FireEdge logs the cause", isLogged, 120, 1000);
      expect(await measureColor(page, colors.top)).to.be.below(0.01);
      await page.close();
    } finally {
      await options("");
    }
  });

  it("connects an SSH console to the VM's address, without a tunnel", async () => {
    // The host's SSH server plays the guest's, and rejects the password.
    await frontEnd.run(`set -e
      printf '%s\\n' NAME=guests VN_MAD=dummy BRIDGE=guests 'AR=[TYPE=IP4,IP=${server.host.address},SIZE=1]' | onevnet create
      timeout 60 sh -c 'until onevnet list | grep -q rdy; do sleep 1; done'
      printf '%s\\n' CPU=0.05 MEMORY=32 'NIC=[NETWORK=guests,SSH=YES]' 'CONTEXT=[USERNAME=guest,PASSWORD=wrong]' | onevm create --hold
      onevm chown 3 alice users`);
    const page = await browser.open(`${origin}/fireedge/sunstone/guacamole/3/ssh`);
    const hasTriedLogin = async () =>
      /authentication failed/i.test(await frontEnd.readLog("guacd"));
    await eventually("guacd has tried to log in", hasTriedLogin, 120, 1000);
    await page.close();
  });

  it("lets a tenant upload an image, start a VM, open its console and log, and save it", async () => {
    const waitUntil = (test: string) =>
      frontEnd.run(`timeout 300 sh -c 'until ${test}; do sleep 1; done'`);
    const page = await browser.open(`${origin}/fireedge/sunstone/image/create`);
    await uploadImage(page, "uploaded", Buffer.concat([Buffer.from(guest, "base64")], 1 << 20));
    await waitUntil('oneimage list | grep -q "alice.*uploaded.*rdy"');
    await frontEnd.run(`set -e
      printf '%s\\n' NAME=tenant CPU=0.05 MEMORY=32 'DISK=[IMAGE=uploaded,IMAGE_UNAME=alice,DEV_PREFIX=vd]' \\
        'OS=[ARCH=x86_64,MACHINE=pc]' 'GRAPHICS=[TYPE=VNC,LISTEN=127.0.0.1]' | onetemplate create
      onetemplate chown tenant alice users`);
    await instantiateTemplate(page, "tenant", "own");
    await waitUntil('onevm list | grep -q "alice.* own .*runn"');
    const screen = await openConsole(
      Number(await frontEnd.run("onevm list -f NAME=own -l ID --no-header")),
    );
    await useConsole(screen, 2);
    await screen.close();

    await selectObject(page, "vm", "own");
    await page.click("[data-cy=tab-logs]");
    await page.getByText("New LCM state is RUNNING").waitFor();
    await frontEnd.run("onevm poweroff --hard own");
    await waitUntil('onevm list | grep -q " own .*poff"');
    await saveAsTemplate(page, "own", "saved");
    await waitUntil(
      'onetemplate list | grep -q "alice.*saved" && oneimage list | grep -q "alice.*saved.*rdy"',
    );
    await page.close();
  });

  it("works with `tls`", async () => {
    await browser.close();
    await frontEnd.enroll({ tls: { selfSigned: {} } });
    await startBrowser("https");
    const page = await openConsole(loopbackVm);
    await useConsole(page, 4);
    await page.close();
  });

  it("works on the new leader after a failover, without a new login", async () => {
    const hasSession = async () => {
      const page = await browser.open("about:blank");
      const response = await page.goto(`${origin}/fireedge/api/user/info`).catch(() => null);
      await page.close();
      return response?.ok() === true;
    };
    await frontEnd.enroll({ replicas: 3 });
    const leader = await waitForLeaderPod(frontEnd);
    await eventually("the leader accepts the session", hasSession, 180, 2000);
    await useConsole(await openConsole(loopbackVm), 2);
    await forceDeletePod({ ...frontEnd.getContainerRef("oned"), pod: leader });
    await waitForLeaderPod(frontEnd, leader);
    await eventually("the new leader accepts the session", hasSession, 180, 2000);
    await useConsole(await openConsole(loopbackVm), 1);
  });
});
