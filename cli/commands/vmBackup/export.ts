import { existsSync, mkdirSync, renameSync, statSync, writeFileSync } from "node:fs";
import { statfs } from "node:fs/promises";
import { join, resolve } from "node:path";
import * as v from "valibot";
import { CodedError, hasErrorCode, shell } from "../../../components/util";
import { TextSink } from "../../lib/kubernetes/streams";
import { UsageError } from "../../lib/util/errors";
import { formatMebibytes } from "../../lib/util/format";
import { flag, listOf, parseShape } from "../../lib/util/shape";
import type { VmBackupClient } from "./client";
import { DownloadProgress, verifyDownload, writeDownload } from "./download";

type ExportClient = Pick<VmBackupClient, "runOrThrow">;

const diskShape = v.object({
  number: v.number(),
  file: v.string(),
  /** Number of bytes to read. If `whole` is true, this is the exact file size. */
  bytes: v.number(),
  /** True if the backup stores the disk as a single file, which makes the download resumable. */
  whole: flag,
});

const exportedVmShape = v.object({
  name: v.string(),
  /** Time of the backup, in epoch seconds. */
  time: v.number(),
  /** The libvirt domain XML, with disk paths in the output directory. */
  definition: v.string(),
  disks: v.array(diskShape),
  /** Disks that aren't in the backup. */
  missing: listOf(v.string()),
});

type Disk = v.InferOutput<typeof diskShape>;
type ExportedVm = v.InferOutput<typeof exportedVmShape>;

/** Maximum number of attempts that make no progress. */
const maxAttempts = 5;

const outHint = "Choose another directory with --out.";

/** Exports a VM's disks and a libvirt domain definition to a local directory. */
export async function exportVm(
  client: ExportClient,
  args: readonly string[],
  out: string | undefined,
  onOutput: (text: string) => void,
  pause: () => Promise<void>,
): Promise<void> {
  const directory = resolve(out ?? args[0] ?? "");
  const vm = await describeBackup(client, [...args, `--folder=${directory}`], pause);
  const { name, time, disks } = vm;
  const definition = `${name}.xml`;
  const files = [...disks.map(({ file }) => file), definition];
  rejectExistingFiles(directory, files);
  mkdirSync(directory, { recursive: true });
  const saved = new Date(time * 1000).toISOString().replace(".000", "");
  onOutput(`Exporting the ${saved} backup of ${name} to ${directory}.\n`);
  onOutput("If the export is interrupted, run the same command to resume it.\n");
  // Include the VM name in temporary file names, because the backup time alone can be the same for several VMs.
  const getTemporaryPath = (file: string): string => join(directory, `${file}.${name}.${time}`);
  const downloads = disks.map((disk) => new DiskDownload(disk, getTemporaryPath(disk.file)));
  await checkFreeSpace(directory, downloads);
  const progress = new DownloadProgress(downloads, onOutput);
  for (const download of downloads) await download.run(client, args, progress, pause);
  // Check again for existing files, because another export may have written them during the download.
  rejectExistingFiles(directory, files);
  for (const { disk, path } of downloads) renameSync(path, join(directory, disk.file));
  writeFileSync(join(directory, definition), vm.definition);
  for (const disk of vm.missing) {
    onOutput(`Warning: The backup doesn't contain ${disk}, so the export omits it.\n`);
  }
  const start = shell`virsh define ${join(directory, definition)} && virsh start --domain ${name}`;
  onOutput(`Export complete. To start the VM, run: ${start}\n`);
}

/** Rejects existing files, because a VM may be running from them. */
function rejectExistingFiles(directory: string, files: readonly string[]): void {
  const existing = files.find((file) => existsSync(join(directory, file)));
  if (existing === undefined) return;
  throw new UsageError("FileExists", `${directory} already contains ${existing}. ${outHint}`);
}

function isPermanent(error: unknown): boolean {
  return error instanceof UsageError || hasErrorCode(error, "EntrypointFailed");
}

/** Fetches the backup's description. Also retries on invalid JSON, because a connection can truncate stdout silently. */
async function describeBackup(
  client: ExportClient,
  args: readonly string[],
  pause: () => Promise<void>,
): Promise<ExportedVm> {
  for (let failures = 1; ; failures += 1) {
    const stdout = new TextSink();
    try {
      await client.runOrThrow(["export", ...args], stdout);
      return parseShape(exportedVmShape, stdout.text, "the result of `vm-backup export`");
    } catch (error) {
      if (isPermanent(error) || failures >= maxAttempts) throw error;
      await pause();
    }
  }
}

/** The download of one disk to a local file. */
class DiskDownload {
  constructor(
    readonly disk: Disk,
    /** Path of the file once the download is complete. */
    readonly path: string,
  ) {}

  private get partialPath(): string {
    return `${this.path}.part`;
  }

  /** Number of bytes received so far. */
  get size(): number {
    if (existsSync(this.path)) return this.disk.bytes;
    return existsSync(this.partialPath) ? statSync(this.partialPath).size : 0;
  }

  async run(
    client: ExportClient,
    args: readonly string[],
    progress: DownloadProgress,
    pause: () => Promise<void>,
  ): Promise<void> {
    for (let failures = 0; !existsSync(this.path);) {
      const offset = this.disk.whole && this.size <= this.disk.bytes ? this.size : 0;
      const range = [`--disk=${this.disk.number}`, `--skip=${offset}`];
      const transfer = writeDownload(this.partialPath, offset > 0 ? "a" : "w", outHint, (file) =>
        client.runOrThrow(["export", ...args, ...range], file),
      );
      try {
        if (await this.isComplete(await progress.track(transfer))) {
          renameSync(this.partialPath, this.path);
          return;
        }
        throw new CodedError("DownloadIncomplete", `${this.disk.file} wasn't received completely.`);
      } catch (error) {
        failures = this.disk.whole && this.size > offset ? 1 : failures + 1;
        if (isPermanent(error) || failures >= maxAttempts) throw error;
      }
      await pause();
    }
  }

  private async isComplete(stderr: string): Promise<boolean> {
    return this.disk.whole
      ? this.size === this.disk.bytes
      : verifyDownload(this.partialPath, stderr);
  }
}

async function checkFreeSpace(
  directory: string,
  downloads: readonly DiskDownload[],
): Promise<void> {
  const { bavail, bsize } = await statfs(directory);
  const needed = downloads.reduce((sum, { disk, size }) => sum + disk.bytes - size, 0);
  if (needed <= bavail * bsize) return;
  throw new UsageError(
    "InsufficientSpace",
    `${directory} has ${formatMebibytes(bavail * bsize)} free, but the disks need ${formatMebibytes(needed)}. ${outHint}`,
  );
}
