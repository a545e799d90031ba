import { once } from "node:events";
import { inflateSync } from "node:zlib";
import { expect } from "chai";
import { ExternalAccessFixture } from "../../support/hosts/externalAccess";
import type { ExternalHost } from "../../support/hosts/externalHost";
import { skipBecause } from "../../support/mocha/skip";
import { findExecutableOnPath } from "../../support/util/findExecutable";
import { generateHostKey, generateUserKey } from "../../support/util/sampleKeys";

describe("The keys of a host and its front-end", () => {
  const view = ExternalAccessFixture.forSuite();

  const readLines = async (file: string): Promise<string[]> =>
    (await view.host.run(`cat ${file}`)).stdout.split("\n");

  /** Connects back from the host as an image transfer does: with the forwarded agent and strict host key checking. */
  async function expectFrontEndKnown(): Promise<void> {
    const returnHop = `ssh -o BatchMode=yes -o StrictHostKeyChecking=yes ${view.address} hostname`;
    const agent = "SSH_AUTH_SOCK=/run/one/ssh-agent.sock";
    const firstHop = `${agent} ssh -A -o BatchMode=yes -o ControlPath=none kvm1 '${returnHop}'`;
    expect(await view.frontEnd.run(firstHop)).to.equal(view.frontEnd.pod);
  }

  before(() => view.frontEnd.enroll({ hypervisors: [view.host.toHypervisorArgs("kvm1")] }));

  it("leave monitoring data readable on the network until `encryptMonitoring` is set", async function () {
    if (findExecutableOnPath("tcpdump", process.env) === undefined) {
      skipBecause(this, "there is no tcpdump on PATH");
    }
    const { frontEnd, host, address } = view;
    expect(await captureReport(host, "MONITOR_HOST", address)).to.match(/FREECPU/);
    const output = await frontEnd.enroll({ encryptMonitoring: true });
    expect(output).to.match(/^kvm1: synchronized, monitoring restarted$/m);
    const report = await captureReport(host, "MONITOR_HOST", address);
    expect(report).not.to.match(/FREECPU|FREEMEMORY|USEDCPU/);
    expect(report.length % 256).to.equal(0);
  });

  it("keep SSH working in both directions during a two-step rotation", async () => {
    const { frontEnd } = view;
    const [oldKey, oldHostKey] = [frontEnd.sshKey, frontEnd.hostKey];
    const [next, nextHost] = [generateUserKey(), generateHostKey()];
    const keyRotation = {
      furtherSshPublicKeys: [next.publicKey],
      furtherHostPublicKeys: [nextHost.publicKey],
    };
    const done = /^kvm1: its SSH keys are up to date$/m;
    expect(await frontEnd.enroll({ keyRotation })).to.match(done);
    const both = [oldKey.publicKey, next.publicKey];
    expect(await readLines(".ssh/authorized_keys")).to.include.members(both);
    await expectFrontEndKnown();

    [frontEnd.sshKey, frontEnd.hostKey] = [next, nextHost];
    expect(await frontEnd.enroll({ keyRotation: {} })).to.match(done);
    expect(await readLines(".ssh/authorized_keys")).to.include(next.publicKey);
    expect(await readLines(".ssh/authorized_keys")).not.to.include(oldKey.publicKey);
    const old = `${view.address} ${oldHostKey.publicKey}`;
    expect(await readLines(".ssh/known_hosts")).not.to.include(old);
    await expectFrontEndKnown();
  });
});

/** Captures the host's next datagram of a message type to an address, and returns the decompressed payload. */
async function captureReport(host: ExternalHost, type: string, address: string): Promise<string> {
  const filter = `udp and dst host ${address}`;
  // -A shows the text of each packet, -s 0 all of it.
  const child = host.spawn("tcpdump", "-i", "any", "-n", "-l", "-A", "-s", "0", filter);
  const message = new RegExp(`${type} SUCCESS \\d+ \\d+ ([A-Za-z0-9+/]+={0,2})`);
  const timer = setTimeout(() => child.kill(), 150_000);
  let text = "";
  child.stdout.on("data", (chunk: Buffer) => {
    text += chunk.toString("latin1");
    // A packet is complete once more output follows it.
    const found = message.exec(text);
    if (found !== null && found.index + found[0].length < text.length) child.kill();
  });
  await once(child, "close");
  clearTimeout(timer);
  const packed = message.exec(text)?.[1];
  if (packed === undefined) throw new Error(`No ${type} was sent to ${address} in time: ${text}`);
  return inflateSync(Buffer.from(packed, "base64")).toString("latin1");
}
