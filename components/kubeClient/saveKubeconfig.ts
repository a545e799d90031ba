import { randomBytes } from "node:crypto";
import {
  chmodSync,
  chownSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { CodedError, getErrorMessage } from "../util";

/** Errors for a file that can be written but not replaced, such as one that is mounted into a container. */
const irreplaceable = new Set<unknown>(["EACCES", "EBUSY", "EPERM", "EROFS"]);

/** Rewrites a kubeconfig, so that a full disk, a killed process or a concurrent reader never meets a partial file. */
export function saveKubeconfig(file: string, content: string): void {
  try {
    if (!tryReplace(realpathSync(file), content)) writeFileSync(file, content);
  } catch (error) {
    const message = `The refreshed OIDC token can't be saved in kubeconfig ${file} (${getErrorMessage(error)}). Make the file writable or free disk space, and log in again.`;
    throw new CodedError("KubeconfigUnwritable", message, { cause: error });
  }
}

/** Replaces a file atomically, with its owner and mode. Returns false if its directory or mount doesn't allow that. */
function tryReplace(file: string, content: string): boolean {
  const { mode, uid, gid } = statSync(file);
  const temporary = `${file}.${randomBytes(6).toString("hex")}.part`;
  try {
    writeFileSync(temporary, content, { flag: "wx", mode: 0o600, flush: true });
    // Under sudo, the user would otherwise lose access to the kubeconfig.
    chownSync(temporary, uid, gid);
    chmodSync(temporary, mode & 0o777);
    renameSync(temporary, file);
    return true;
  } catch (error) {
    if (error instanceof Error && "code" in error && irreplaceable.has(error.code)) return false;
    throw error;
  } finally {
    rmSync(temporary, { force: true });
  }
}
