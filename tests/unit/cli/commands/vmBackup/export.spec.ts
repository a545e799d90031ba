import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import type { VmBackupClient } from "../../../../../cli/commands/vmBackup/client";
import { exportVm } from "../../../../../cli/commands/vmBackup/export";
import { CodedError } from "../../../../../components/util";
import { expectRejection } from "../../../../support/mocha/errors";
import { createTempDir } from "../../../../support/util/tempDir";

type RunOrThrow = VmBackupClient["runOrThrow"];

const disk = "0123456789".repeat(1000);

describe("exportVm", () => {
  let directory = "";
  let calls: string[] = [];
  beforeEach(() => {
    directory = join(createTempDir(), "web");
    calls = [];
  });

  /** Stubs a front-end that sends `bytes` bytes per request and then drops the connection. */
  const stubFrontEnd =
    (bytes: number, whole = true, name = "web"): RunOrThrow =>
    async (args, output) => {
      calls.push(args.join(" "));
      const { folder: path = "", number } =
        /--folder=(?<folder>.*)|--disk=(?<number>\d)/.exec(args.join(" "))?.groups ?? {};
      if (number === undefined) {
        const files = [{ number: 0, file: "disk-0.qcow2", bytes: disk.length, whole }];
        const definition = `<source file="${path}/disk-0.qcow2"/>`;
        output.end(JSON.stringify({ name, time: 1, definition, disks: files, missing: ["vdc"] }));
        return "";
      }
      const skipped = Number(/--skip=(\d+)/.exec(args.join(" "))?.[1]);
      output.write(disk.slice(skipped, skipped + bytes));
      await Promise.resolve();
      if (skipped + bytes < disk.length) throw new Error("the connection to the pod broke");
      const sum = createHash("sha256").update(disk).digest("hex");
      return `sending ${disk.length} bytes with the SHA-256 ${sum}\n`;
    };

  async function run(ask: RunOrThrow): Promise<string> {
    let printed = "";
    const onOutput = (text: string): void => void (printed += text);
    await exportVm({ runOrThrow: ask }, ["web"], directory, onOutput, () => Promise.resolve());
    return printed;
  }

  it("resumes a download after a lost connection", async () => {
    const printed = await run(stubFrontEnd(4000));
    expect(readFileSync(join(directory, "disk-0.qcow2"), "utf8")).to.equal(disk);
    expect(calls.slice(1)).to.deep.equal(
      [0, 4000, 8000].map((skipped) => `export web --disk=0 --skip=${skipped}`),
    );
    expect(readFileSync(join(directory, "web.xml"), "utf8")).to.contain(
      `${directory}/disk-0.qcow2`,
    );
    expect(printed).to.contain("The backup doesn't contain vdc").and.contain("virsh define");
  });

  it("restarts the download of a disk that the front-end assembles for each request", async () => {
    expect(await run(stubFrontEnd(4000, false)).catch(String)).to.contain("connection");
    expect(new Set(calls.slice(1))).to.deep.equal(new Set(["export web --disk=0 --skip=0"]));
    await run(stubFrontEnd(disk.length, false));
    expect(readFileSync(join(directory, "disk-0.qcow2"), "utf8")).to.equal(disk);
  });

  it("detects silently truncated or corrupted data", async () => {
    const content = Buffer.from(disk);
    const attempts = [content.subarray(0, -1), Buffer.from(disk.replace("5", "6")), content];
    const describeBackup = stubFrontEnd(0, false);
    const responses = [...attempts];
    let descriptions = 0;
    const ask: RunOrThrow = async (args, output) => {
      if (!args.some((arg) => arg.startsWith("--disk"))) {
        descriptions += 1;
        if (descriptions > 1) return describeBackup(args, output);
        output.end('{"name":');
        return "";
      }
      output.write(responses.shift());
      const sum = createHash("sha256").update(content).digest("hex");
      return Promise.resolve(
        `reading disk 0\nsending ${content.length} bytes with the SHA-256 ${sum}\n`,
      );
    };
    await run(ask);
    expect(readFileSync(join(directory, "disk-0.qcow2"), "utf8")).to.equal(disk);
    expect([descriptions, responses.length]).to.deep.equal([2, 0]);
  });

  it("gives up without progress, and passes on a remote failure", async () => {
    expect(await run(stubFrontEnd(0)).catch(String)).to.contain("connection");
    expect(calls).to.have.length(6);
    const failure = new CodedError("EntrypointFailed", "failed: there is no backup of 'web'");
    expect(
      await expectRejection(
        run(() => Promise.reject(failure)),
        "EntrypointFailed",
      ),
    ).to.equal(failure);
    expect(existsSync(join(directory, "web.xml"))).to.equal(false);
  });

  it("suggests --out if the local disk is full", async () => {
    mkdirSync(directory);
    symlinkSync("/dev/full", join(directory, "disk-0.qcow2.web.1.part"));
    const error = await expectRejection(run(stubFrontEnd(disk.length)), "WriteFailed");
    expect(error.message).to.match(/no space left on device.* --out\.$/);
  });

  it("quotes the VM name in the suggested virsh command", async () => {
    const printed = await run(stubFrontEnd(disk.length, true, "`id` $(id)"));
    const definition = join(directory, "`id` $(id).xml");
    expect(printed).to.contain(
      `virsh define '${definition}' && virsh start --domain '\`id\` $(id)'\n`,
    );
  });

  it("never overwrites existing disks", async () => {
    await run(stubFrontEnd(disk.length));
    const error = await expectRejection(run(stubFrontEnd(disk.length)), "FileExists");
    expect(error.message).to.contain("disk-0.qcow2");
  });

  it("doesn't overwrite disks that appeared during the download", async () => {
    const path = join(directory, "disk-0.qcow2");
    const send = stubFrontEnd(disk.length);
    const concurrent: RunOrThrow = (args, output) => {
      if (args.includes("--disk=0")) writeFileSync(path, "of another machine");
      return send(args, output);
    };
    const error = await expectRejection(run(concurrent), "FileExists");
    expect(error.message).to.contain("disk-0.qcow2");
    expect(readFileSync(path, "utf8")).to.equal("of another machine");
  });
});
