import { scryptSync } from "node:crypto";

/** Returns the password of the VM repositories, as docs/backup/disaster-recovery.md derives it. */
export function deriveVmPassword(backupPassword: string): string {
  return scryptSync(backupPassword, "vm-backup", 20).toString("hex").toUpperCase();
}
