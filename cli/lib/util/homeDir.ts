import { homedir, userInfo } from "node:os";

/**
 * Home folder of the account that runs this, where Pulumi looks for its own. HOME may lead elsewhere, for example under
 * sudo.
 */
export function accountHome(): string {
  try {
    return userInfo().homedir;
  } catch {
    // A container may run as a user without a name.
    return homedir();
  }
}
