import { existsSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";

/** Writes a file in one step: if the disk is full or somebody kills this process, it is as it was. */
export function writeWhole(file: string, text: string): void {
  const [target, mode] = existsSync(file)
    ? [realpathSync(file), statSync(file).mode & 0o777]
    : [file, undefined];
  const part = `${target}.${String(process.pid)}.part`;
  try {
    writeFileSync(part, text, { mode });
    renameSync(part, target);
  } finally {
    rmSync(part, { force: true });
  }
}
