import { existsSync, realpathSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";

/** Writes a file atomically: a full disk or a killed process leaves the previous content intact. */
export function writeFileAtomically(file: string, text: string): void {
  const [target, mode] = existsSync(file)
    ? [realpathSync(file), statSync(file).mode & 0o777]
    : [file, undefined];
  const temporary = `${target}.${process.pid}.part`;
  try {
    writeFileSync(temporary, text, { mode });
    renameSync(temporary, target);
  } finally {
    rmSync(temporary, { force: true });
  }
}
