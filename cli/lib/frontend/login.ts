import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { credentialsMount } from "../../../components/configuration";
import { CodedError } from "../../../components/util";
import { commandName } from "../args/parser";
import { ApiError, type KubeApi, type ObjectRef } from "../kubernetes/client";
import type { StatefulSet } from "../kubernetes/kinds";
import { getNamespace, getPodSpec, getSecretValue } from "../kubernetes/objects";
import { getErrorMessage } from "../util/errors";

/** Reads oneadmin's password from the credentials Secret that the front-end's pods mount. */
export async function readAdminPassword(api: KubeApi, statefulSet: StatefulSet): Promise<string> {
  const namespace = getNamespace(statefulSet) ?? "default";
  const volumes = getPodSpec(statefulSet).volumes ?? [];
  const credentials = volumes.find(({ name }) => name === credentialsMount.name);
  const name = credentials?.secret?.secretName ?? "";
  const ref = { apiVersion: "v1", kind: "Secret", name, namespace } as const;
  const secret = await api.find(ref).catch((error: unknown) => {
    if (!(error instanceof ApiError) || error.code !== 403) throw error;
    throw new CodedError(
      "AdminPasswordForbidden",
      `You don't have permission to read oneadmin's password from Secret ${name} in namespace ${namespace} (${getErrorMessage(error)}). ` +
        "Ask a cluster administrator for the password or for access.",
      { cause: error },
    );
  });
  const password = getSecretValue(secret, "oneadmin-password");
  if (password !== undefined) return password;
  throw new CodedError(
    "AdminSecretNotFound",
    `Secret ${name} in namespace ${namespace}, which holds oneadmin's password, doesn't exist. Run ${commandName} up --refresh to recreate it.`,
  );
}

const port = 2616;

/** Forwards Sunstone's default port, or a random local port if the default is taken, to Sunstone in a pod. */
export async function forwardSunstone(api: KubeApi, pod: ObjectRef) {
  const server = createServer((socket) => {
    // Ignore socket errors, because browsers routinely reset connections and open new ones.
    socket.on("error", () => socket.destroy());
    api.forwardPort(pod, port, socket).catch(() => socket.destroy());
  });
  const listen = (localPort: number) => once(server.listen(localPort, "127.0.0.1"), "listening");
  await listen(port).catch(() => listen(0));
  const address = `http://localhost:${(server.address() as AddressInfo).port}/fireedge/sunstone`;
  return { address, close: (): void => void server.close() };
}

/** Formats Sunstone's URL and the oneadmin credentials for the terminal. */
export function formatSunstoneLogin(address: string, password: string): string {
  return `Sunstone   ${address}\nUser       oneadmin\nPassword   ${password}\n`;
}
