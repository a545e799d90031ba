// `:core_auth: x509` for confined daemons. docker/library/configuration/server_auth.rb fills their directory.
import { daemons } from "../daemons";
import { getIfKnown } from "../validation";
import { toText } from "./encoding";
import { isKeyWithin } from "./keyPath";
import type { Setting } from "./settings";

const mount = { name: "etc", mountPath: "/etc/one/auth", subPath: ".server-auth", readOnly: true };

/** Returns the name of the confined daemon whose `:core_auth` is at this file and key. */
export function findCoreAuthDaemon(file: string, path: string): string | undefined {
  const daemon = daemons.find(
    ({ confinement, configuration }) => confinement !== undefined && configuration?.file === file,
  );
  return isKeyWithin(":core_auth", path) ? daemon?.name : undefined;
}

/** Lists the mounts that give a daemon its certificate and key, if the settings may select X.509 for that daemon. */
export function listServerAuthMounts(settings: readonly Setting[], daemon: string) {
  const mayUseX509 = settings.some(
    ({ file, path, value = "" }) =>
      findCoreAuthDaemon(file, path) === daemon && toText(getIfKnown(value) ?? "x509") === "x509",
  );
  return mayUseX509 ? [mount] : [];
}
