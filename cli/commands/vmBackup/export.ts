import { existsSync, mkdirSync, renameSync, statSync, writeFileSync } from "node:fs";
import { statfs } from "node:fs/promises";
import { join, resolve } from "node:path";
import { shell } from "../../../components/util";
import { Text } from "../../lib/kubernetes/execStreams";
import { Failure, UsageError } from "../../lib/util/errors";
import { sizeText } from "../../lib/util/text";
import { type Role, RoleFailure } from "./execRole";
import { Progress } from "./progress";
import { fill, hasArrived } from "./verifyDownload";

/** Asks the role. If the connection breaks, it throws another error than a RoleFailure. */
type Asked = Pick<Role, "ask">;

interface Disk {
  readonly number: number;
  readonly file: string;
  /** Bytes to read; those of the file if it is whole. */
  readonly bytes: number;
  /** True if the backup has the disk in one piece. Then a broken download can go on. */
  readonly whole: boolean;
}

/** Content of a backup, as the role describes it. */
interface Machine {
  readonly name: string;
  /** Time of the backup, in seconds since 1970. */
  readonly time: number;
  /** The definition for libvirt, with paths in the folder. */
  readonly definition: string;
  readonly disks: readonly Disk[];
  /** Disks that no backup has. */
  readonly missing: readonly string[];
}

/** Number of times that a download may break without any progress. */
const patience = 5;

const elsewhere = "name another folder with --out.";

/** Writes the disks of a virtual machine, and a definition that plain libvirt starts, into a folder of this computer. */
export async function exportMachine(
  role: Asked,
  words: readonly string[],
  out: string | undefined,
  hear: (text: string) => void,
  pause: () => Promise<void>,
): Promise<void> {
  const folder = resolve(out ?? words[0] ?? "");
  const machine = await describe(role, [...words, `--folder=${folder}`], pause);
  const { name, time, disks } = machine;
  const definition = `${name}.xml`;
  const files = [...disks.map(({ file }) => file), definition];
  refuseFormer(folder, files);
  mkdirSync(folder, { recursive: true });
  const saved = new Date(time * 1000).toISOString().replace(".000", "");
  hear(
    `writing ${name} of ${saved} to ${folder}; if this is interrupted, run the same command again: it goes on from there\n`,
  );
  // Several machines may be backed up in the same second.
  const whole = (file: string): string => join(folder, `${file}.${name}.${time}`);
  const downloads = disks.map((disk) => new Download(disk, whole(disk.file)));
  await checkRoom(folder, downloads);
  const progress = new Progress(downloads, hear);
  for (const download of downloads) await download.run(role, words, progress, pause);
  // That took its time, and another export may have gone there.
  refuseFormer(folder, files);
  for (const { disk, done } of downloads) renameSync(done, join(folder, disk.file));
  writeFileSync(join(folder, definition), machine.definition);
  for (const disk of machine.missing) {
    hear(`note: the backup lacks ${disk}, and so does the copy\n`);
  }
  const start = shell`virsh define ${join(folder, definition)} && virsh start --domain ${name}`;
  hear(`done. To start it: ${start}\n`);
}

/** A virtual machine may run from files that are there. */
function refuseFormer(folder: string, files: readonly string[]): void {
  const old = files.find((file) => existsSync(join(folder, file)));
  if (old !== undefined) throw new Failure(`${folder} has a ${old} already; ${elsewhere}`);
}

/** Asks what the backup has. A connection may lose the end of the answer without an error. */
async function describe(
  role: Asked,
  words: readonly string[],
  pause: () => Promise<void>,
): Promise<Machine> {
  for (let broken = 1; ; broken += 1) {
    const answer = new Text();
    await role.ask(["export", ...words], answer);
    try {
      return JSON.parse(answer.text) as Machine;
    } catch (error) {
      if (broken >= patience) throw error;
      await pause();
    }
  }
}

/** A disk on its way to a file. */
export class Download {
  constructor(
    readonly disk: Disk,
    /** The file, once it is complete. */
    readonly done: string,
  ) {}

  private get part(): string {
    return `${this.done}.part`;
  }

  /** Bytes that have arrived. */
  get size(): number {
    if (existsSync(this.done)) return this.disk.bytes;
    return existsSync(this.part) ? statSync(this.part).size : 0;
  }

  async run(
    role: Asked,
    words: readonly string[],
    progress: Progress,
    pause: () => Promise<void>,
  ): Promise<void> {
    for (let broken = 0; !existsSync(this.done);) {
      const begun = this.disk.whole && this.size <= this.disk.bytes ? this.size : 0;
      const what = [`--disk=${this.disk.number}`, `--skip=${begun}`];
      const arriving = fill(this.part, begun > 0 ? "a" : "w", elsewhere, (file) =>
        role.ask(["export", ...words, ...what], file),
      );
      try {
        if (await this.isComplete(await progress.during(arriving))) {
          renameSync(this.part, this.done);
          return;
        }
        throw new Error(`${this.disk.file} didn't arrive completely.`);
      } catch (error) {
        broken = this.disk.whole && this.size > begun ? 1 : broken + 1;
        const isFinal = error instanceof UsageError || error instanceof RoleFailure;
        if (isFinal || broken >= patience) throw error;
      }
      await pause();
    }
  }

  private async isComplete(told: string): Promise<boolean> {
    return this.disk.whole ? this.size === this.disk.bytes : hasArrived(this.part, told);
  }
}

async function checkRoom(folder: string, downloads: readonly Download[]): Promise<void> {
  const { bavail, bsize } = await statfs(folder);
  const needed = downloads.reduce((sum, { disk, size }) => sum + disk.bytes - size, 0);
  if (needed <= bavail * bsize) return;
  throw new Failure(
    `${folder} has ${sizeText(bavail * bsize)} free, and the disks need ${sizeText(needed)}; ${elsewhere}`,
  );
}
