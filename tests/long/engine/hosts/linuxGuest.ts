import { once } from "node:events";
import { createReadStream, statSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import type { Context } from "mocha";
import { getWorkstationAddress } from "../../../support/hosts/testbed";
import type { Cleanup } from "../../../support/mocha/cleanup";
import { skipBecause } from "../../../support/mocha/skip";
import { closeServer } from "../../../support/servers/fakeHttpServer";
import { eventually } from "../../../support/util/eventually";
import type { KvmHost } from "../../cluster/faults/kvmHost";

/** The variable with the path of a qcow2 image of Linux, with OpenNebula's `context-linux` and its dependencies. */
const linuxImageVariable = "OPENNEBULA_TEST_GUEST_IMAGE";

/** Returns the path of the Linux image, or skips the test or suite without one. */
export function requireLinuxImage(context: Context): string {
  const image = process.env[linuxImageVariable];
  if (image === undefined) skipBecause(context, `${linuxImageVariable} names no Linux image`);
  return image;
}

/** Returns the template of a Linux VM. Its guest reports READY after `startScript` has ended. */
export const buildTemplate = (name: string, startScript = "true"): string =>
  `NAME=${name} CPU=0.1 MEMORY=256 DISK=[IMAGE=linux,DEV_PREFIX=vd,CACHE=unsafe] NIC=[NETWORK=private,MODEL=virtio]
   OS=[MACHINE=pc] FEATURES=[ACPI=yes,GUEST_AGENT=yes]
   CONTEXT=[NETWORK=YES,TOKEN=YES,REPORT_READY=YES,NETCFG_TYPE=interfaces,START_SCRIPT="${startScript}"]`;

/** Serves the image that the variable names, and returns its URL. */
export async function serveLinuxImage(remains: Cleanup, file: string): Promise<string> {
  return `${await serveMarketplace(remains, "linux", file)}/linux.qcow2`;
}

/** Serves a qcow2 image as the only appliance of a marketplace, and returns the endpoint. Every other path is the image. */
export async function serveMarketplace(
  remains: Cleanup,
  name: string,
  file: string,
): Promise<string> {
  const { size } = statSync(file);
  const files = [{ type: "OS", dev_prefix: "vd", size }];
  const appliances = [{ _id: { $oid: "0" }, name, version: "1", format: "qcow2", files }];
  const server = createServer((request, response) => {
    if (request.url?.endsWith("/appliance")) response.end(JSON.stringify({ appliances }));
    else createReadStream(file).pipe(response.setHeader("Content-Length", size));
  });
  remains.add(() => {
    closeServer(server);
  });
  await once(server.listen(0, getWorkstationAddress()), "listening");
  const { address, port } = server.address() as AddressInfo;
  return `http://${address}:${port}`;
}

/** One request of a guest to OneGate: the guest's uptime in seconds, and the HTTP status, or 0 without a response. */
export interface Attempt {
  readonly at: number;
  readonly status: number;
}

// One process for all requests, because an emulated guest takes a second to start one. Requests overlap, because
// one that a migration cuts off ends only with its timeout.
const poller = `
require "net/http"
headers = { "X-ONEGATE-TOKEN" => ENV["TOKENTXT"], "X-ONEGATE-VMID" => ENV["VMID"] }
url = URI(ENV["ONEGATE_ENDPOINT"])
loop do
  Thread.new do
    status = Net::HTTP.start(url.host, url.port, open_timeout: 1, read_timeout: 10, max_retries: 0) { |http| http.get("/vm", headers).code } rescue 0
    File.write("/run/attempts", "#{File.read("/proc/uptime").to_f} #{status}\\n", mode: "a")
  end
  sleep 0.7
end`;

const loadContext = ". /run/one-context/one_env";

/** A VM with a real Linux, which the tests control through QEMU's guest agent. */
export class LinuxGuest {
  constructor(
    public server: KvmHost,
    readonly id: number,
  ) {}

  /** Runs a Bash script in the guest. */
  async run(script: string): Promise<{ code: number; output: string }> {
    const command = { path: "/bin/bash", arg: ["-c", script], "capture-output": true };
    const { pid } = await this.ask("guest-exec", command);
    let status: Record<string, unknown> = {};
    const hasExited = async (): Promise<boolean> => {
      status = await this.ask("guest-exec-status", { pid });
      return status["exited"] === true;
    };
    await eventually(`VM ${this.id} finishes ${script}`, hasExited, 180, 500);
    const data = typeof status["out-data"] === "string" ? status["out-data"] : "";
    return { code: Number(status["exitcode"]), output: Buffer.from(data, "base64").toString() };
  }

  /** Waits until a script succeeds in the guest, which may still be booting. */
  async waitUntil(description: string, script: string): Promise<void> {
    const succeeds = () =>
      this.run(script).then(
        ({ code }) => code === 0,
        () => false,
      );
    await eventually(`VM ${this.id} ${description}`, succeeds, 600, 5000);
  }

  /** Returns true if OpenNebula's `onegate` command works in the guest. */
  async reachesOneGate(): Promise<boolean> {
    const { code, output } = await this.run("onegate vm show");
    return code === 0 && output.includes(`VM ${this.id}`);
  }

  /** Sends requests to OneGate while `action` runs and until one succeeds after it, and returns all of them. */
  async pollDuring(action: () => Promise<void>): Promise<Attempt[]> {
    await this.run(`rm -f /run/attempts; ${loadContext}
      setsid ruby -e '${poller}' </dev/null &>/dev/null & echo $! >/run/poller`);
    await this.waitUntil("polls OneGate", "grep -q ' 200' /run/attempts");
    await action();
    await this.run("echo >>/run/attempts");
    await this.waitUntil("reaches OneGate again", "sed '1,/^$/d' /run/attempts | grep -q ' 200'");
    const { output } = await this.run("kill $(</run/poller); grep . /run/attempts");
    return output
      .trim()
      .split("\n")
      .map((line) => {
        const [at = NaN, status = NaN] = line.split(" ").map(Number);
        return { at, status };
      });
  }

  private async ask(execute: string, parameters: object): Promise<Record<string, unknown>> {
    const request = JSON.stringify({ execute, arguments: parameters });
    const virsh = ["virsh", "qemu-agent-command", "--timeout", "60", `one-${this.id}`];
    const answer = await this.server.exec(...virsh, request);
    return (JSON.parse(answer) as { return: Record<string, unknown> }).return;
  }
}
