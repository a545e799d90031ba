import * as pulumi from "@pulumi/pulumi";
import type { OpenNebulaArgs } from "./args";
import type { Hypervisor } from "./hypervisors";
import { isUnknown } from "./pulumiInternals";
import { validateSchema, isDeferred, mapInput, Problems, secretInputPaths } from "./validation";

/**
 * Returns the inputs to store in the Pulumi state, with sensitive values marked as secret even if passed in plain text.
 */
export function markSecretArgs(rawArgs: OpenNebulaArgs): OpenNebulaArgs {
  const paths = secretInputPaths.map((property) => property.split("."));
  const args = paths.reduce(withSecret, validateSchema(new Problems(), rawArgs));
  const { settings, remotes, configFiles, login, hypervisors } = args;
  return {
    ...args,
    ...(settings && { settings: settings.map((setting) => withSecretIfFlagged(setting, "value")) }),
    ...(remotes && { remotes: remotes.map((file) => withSecretIfFlagged(file, "content")) }),
    ...(configFiles && {
      configFiles: configFiles.map((file) => withSecretIfFlagged(file, "content")),
    }),
    ...(hypervisors && {
      hypervisors: mapInput(hypervisors, (list) => list.map(withSecretPowerControl)),
    }),
    ...(login?.ldap &&
      !isUnknown(login) && {
        login: {
          ...login,
          ldap: login.ldap.map((directory) => withSecret(directory, ["password"])),
        },
      }),
  };
}

function withSecretPowerControl(hypervisor: Hypervisor): Hypervisor {
  return ["password", "options"].reduce(
    (marked, key) => withSecret(marked, ["powerControl", key]),
    hypervisor,
  );
}

function withSecretIfFlagged<T extends { readonly secret?: boolean }>(
  item: T,
  key: keyof T & string,
): T {
  return item.secret === true ? withSecret(item, [key]) : item;
}

/** Returns a copy of an object with the value at the path, if any, marked as secret. */
function withSecret<T extends object>(object: T, [key = "", ...rest]: readonly string[]): T {
  const value: unknown = Reflect.get(object, key);
  if (value === undefined || isUnknown(object)) return object;
  const isNested = rest.length > 0 && typeof value === "object" && value !== null;
  return {
    ...object,
    [key]: isNested && !isDeferred(value) ? withSecret(value, rest) : pulumi.secret(value),
  };
}
