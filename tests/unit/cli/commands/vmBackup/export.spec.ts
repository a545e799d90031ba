import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { type Role, RoleFailure } from "../../../../../cli/commands/vmBackup/execRole";
import { exportMachine } from "../../../../../cli/commands/vmBackup/export";
import { temporaryFolder } from "../../../../support/scratch";

type Ask = Role["ask"];

const disk = "0123456789".repeat(1000);

describe("the export of a virtual machine", () => {
  let folder = "";
  let asked: string[] = [];
  beforeEach(() => {
    folder = join(temporaryFolder(), "web");
    asked = [];
  });

  /** A front-end that sends so many bytes at a time, and then loses the connection. */
  const frontEnd =
    (bytes: number, whole = true, name = "web"): Ask =>
    async (words, output) => {
      asked.push(words.join(" "));
      const { folder: place = "", number } =
        /--folder=(?<folder>.*)|--disk=(?<number>\d)/.exec(words.join(" "))?.groups ?? {};
      if (number === undefined) {
        const files = [{ number: 0, file: "disk-0.qcow2", bytes: disk.length, whole }];
        const definition = `<source file="${place}/disk-0.qcow2"/>`;
        output.end(JSON.stringify({ name, time: 1, definition, disks: files, missing: ["vdc"] }));
        return "";
      }
      const skipped = Number(/--skip=(\d+)/.exec(words.join(" "))?.[1]);
      output.write(disk.slice(skipped, skipped + bytes));
      await Promise.resolve();
      if (skipped + bytes < disk.length) throw new Error("the connection to the pod broke");
      return "";
    };

  async function run(ask: Ask): Promise<string> {
    let heard = "";
    const hear = (text: string): void => void (heard += text);
    await exportMachine({ ask }, ["web"], folder, hear, () => Promise.resolve());
    return heard;
  }

  it("goes on where its connection broke", async () => {
    const heard = await run(frontEnd(4000));
    expect(readFileSync(join(folder, "disk-0.qcow2"), "utf8")).to.equal(disk);
    expect(asked.slice(1)).to.deep.equal(
      [0, 4000, 8000].map((skipped) => `export web --disk=0 --skip=${skipped}`),
    );
    expect(readFileSync(join(folder, "web.xml"), "utf8")).to.contain(`${folder}/disk-0.qcow2`);
    expect(heard).to.contain("the backup lacks vdc").and.contain("virsh define");
  });

  it("begins again with a disk that the front-end puts together each time", async () => {
    expect(await run(frontEnd(4000, false)).catch(String)).to.contain("connection");
    expect(new Set(asked.slice(1))).to.deep.equal(new Set(["export web --disk=0 --skip=0"]));
    await run(frontEnd(disk.length, false));
    expect(readFileSync(join(folder, "disk-0.qcow2"), "utf8")).to.equal(disk);
  });

  it("notices what is lost without an error", async () => {
    const content = Buffer.from(disk);
    const cut = [content.subarray(0, -1), Buffer.from(disk.replace("5", "6")), content];
    const describe = frontEnd(0, false);
    const answers = [...cut];
    let descriptions = 0;
    const ask: Ask = async (words, output) => {
      if (!words.some((word) => word.startsWith("--disk"))) {
        descriptions += 1;
        if (descriptions > 1) return describe(words, output);
        output.end('{"name":');
        return "";
      }
      output.write(answers.shift());
      const sum = createHash("sha256").update(content).digest("hex");
      return Promise.resolve(
        `reading disk 0\nsending ${content.length} bytes with the SHA-256 ${sum}\n`,
      );
    };
    await run(ask);
    expect(readFileSync(join(folder, "disk-0.qcow2"), "utf8")).to.equal(disk);
    expect([descriptions, answers.length]).to.deep.equal([2, 0]);
  });

  it("gives up when nothing arrives, and says what the front-end says", async () => {
    expect(await run(frontEnd(0)).catch(String)).to.contain("connection");
    expect(asked).to.have.length(6);
    const refusal = new RoleFailure("failed: there is no backup of a virtual machine 'web'");
    expect(await run(() => Promise.reject(refusal)).catch(String)).to.contain("no backup");
    expect(existsSync(join(folder, "web.xml"))).to.equal(false);
  });

  it("says what to do where the disk is full", async () => {
    mkdirSync(folder);
    symlinkSync("/dev/full", join(folder, "disk-0.qcow2.web.1.part"));
    expect(await run(frontEnd(disk.length)).catch(String)).to.match(
      /no space left on device, write; name another folder with --out\.$/,
    );
  });

  it("ends with a command that does nothing else than start the machine", async () => {
    const heard = await run(frontEnd(disk.length, true, "`id` $(id)"));
    const definition = join(folder, "`id` $(id).xml");
    expect(heard).to.contain(
      `virsh define '${definition}' && virsh start --domain '\`id\` $(id)'\n`,
    );
  });

  it("never writes over disks from which a machine may run", async () => {
    await run(frontEnd(disk.length));
    expect(await run(frontEnd(disk.length)).catch(String)).to.contain("has a disk-0.qcow2 already");
  });

  it("leaves those that came while it was downloading", async () => {
    const place = join(folder, "disk-0.qcow2");
    const send = frontEnd(disk.length);
    const meanwhile: Ask = (words, output) => {
      if (words.includes("--disk=0")) writeFileSync(place, "of another machine");
      return send(words, output);
    };
    expect(await run(meanwhile).catch(String)).to.contain("has a disk-0.qcow2 already");
    expect(readFileSync(place, "utf8")).to.equal("of another machine");
  });
});
