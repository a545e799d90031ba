import { spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type BrowserContext, chromium, type Page } from "playwright-core";
import type { SkipReason } from "../mocha/prerequisites";
import { findExecutableOnPath } from "../util/findExecutable";
import { runForOutput } from "../util/runCommand";
import { createTempDir } from "../util/tempDir";

const browsers = ["chromium", "google-chrome"];

function findBrowser(): string | undefined {
  return browsers
    .map((name) => findExecutableOnPath(name, process.env))
    .find((path) => path !== undefined);
}

/** Returns a skip reason if no supported browser is installed, or a tool that starts it is missing. */
export function getBrowserSkipReason(): SkipReason {
  if (findBrowser() === undefined) return `${browsers.join(" or ")} is not on PATH`;
  if (spawnSync("/usr/bin/python3", ["-c", "import seccomp"]).status !== 0) {
    return "/usr/bin/python3 has no seccomp module (Debian: python3-seccomp), which the browser's launcher needs";
  }
  return findExecutableOnPath("certutil", process.env) === undefined
    ? "certutil (Debian: libnss3-tools), which installs CA certificates in the browser, is not on PATH"
    : undefined;
}

// Runs in the browser, because not every supported Node.js version has a WebSocket client.
const buildWebSocketProbe = (url: string): string => `new Promise((resolve) => {
  const socket = new WebSocket(${JSON.stringify(url)});
  socket.onopen = () => resolve("opened");
  socket.onerror = () => resolve("refused");
})`;

async function trustCa(home: string, caCertificate: string): Promise<void> {
  const store = ["-d", `sql:${join(home, ".pki", "nssdb")}`];
  const file = join(home, "authority.crt");
  writeFileSync(file, caCertificate);
  await runForOutput("certutil", [...store, "-N", "--empty-password"]);
  await runForOutput("certutil", [...store, "-A", "-t", "C,,", "-n", "authority", "-i", file]);
}

/** A headless browser with a fresh profile. */
export class Browser {
  private constructor(private readonly context: BrowserContext) {}

  /**
   * Starts a browser that trusts the public CAs and, if given, `caCertificate`. `hosts` maps host names to addresses,
   * like /etc/hosts.
   */
  static async create(
    caCertificate?: string,
    hosts: Readonly<Record<string, string>> = {},
  ): Promise<Browser> {
    const rules = Object.entries(hosts).map(([name, address]) => `MAP ${name} ${address}`);
    const home = createTempDir();
    mkdirSync(join(home, ".pki", "nssdb"), { recursive: true });
    if (caCertificate !== undefined) await trustCa(home, caCertificate);
    const context = await chromium.launchPersistentContext(join(home, "profile"), {
      executablePath: join(__dirname, "browserLauncher.py"),
      args: [
        ...["--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage"],
        ...(rules.length === 0 ? [] : [`--host-resolver-rules=${rules.join(",")}`]),
      ],
      env: { ...process.env, HOME: home, BROWSER_EXECUTABLE: findBrowser() },
      viewport: { width: 1280, height: 800 },
    });
    context.setDefaultTimeout(90_000);
    return new Browser(context);
  }

  /** Opens a page and waits until it has loaded. */
  async open(url: string): Promise<Page> {
    const page = await this.context.newPage();
    await page.goto(url);
    return page;
  }

  /** Connects a WebSocket, and returns "opened" or "refused". */
  async probeWebSocket(url: string): Promise<string> {
    return (await this.open("about:blank")).evaluate<string>(buildWebSocketProbe(url));
  }

  close(): Promise<void> {
    return this.context.close();
  }
}
