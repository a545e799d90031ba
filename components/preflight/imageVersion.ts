import * as pulumi from "@pulumi/pulumi";
import { findCoreAuthDaemon } from "../configuration";
import { getArray, getValue, hasCapability, inputVersions } from "../util";

/** The first images with confinement don't give OneFlow and OneGate the files that this setting needs. */
const x509Setting = "`:core_auth: x509` in settings";

const minApiVersions: Readonly<Record<string, number>> = { ...inputVersions, [x509Setting]: 9 };

const versionLine = /^interface (\d+)$/m;

/** Returns the API version that the preflight container reported, or undefined unless it succeeded. */
export function parseImageApiVersion(
  terminated: { exitCode: number; message?: string } | undefined,
) {
  if (terminated?.exitCode !== 0) return undefined;
  return Number(versionLine.exec(terminated.message ?? "")?.[1] ?? 1);
}

/** Versions of the image's interface that lack support for at least one of the component's inputs. */
export const legacyImageApiVersions: readonly number[] = Array.from(
  { length: Math.max(...Object.values(minApiVersions)) - 1 },
  (_, index) => index + 1,
);

/** Lists the inputs in `args` that an image with this API version would ignore. */
export function listUnsupportedInputs(version: number, args: object): string[] {
  return Object.entries(minApiVersions)
    .filter(
      ([path, minVersion]) =>
        minVersion > version &&
        (path === x509Setting
          ? hasCapability(version, "confinement") && selectsX509(args)
          : isSet(args, path.split("."))),
    )
    .map(([path]) => path);
}

function selectsX509(args: object): boolean {
  return getArray(args, "settings").some((setting) => {
    const [file, path, value] = ["file", "path", "value"].map((key) => getValue(setting, key));
    return (
      (value === "x509" || value === '"x509"') &&
      findCoreAuthDaemon(String(file), String(path)) !== undefined
    );
  });
}

// Returns true if the input at a path is set. For an array, it is enough that one item sets it.
function isSet(value: unknown, [key, ...rest]: readonly string[]): boolean {
  if (value === undefined || value === null || value === false || value === "") return false;
  if (Array.isArray(value)) {
    return value.some((item) => isSet(item, key === undefined ? [] : [key, ...rest]));
  }
  if (key === undefined || pulumi.Output.isInstance(value) || typeof value !== "object") {
    return true;
  }
  const child: unknown = Object.entries(value).find(([name]) => name === key)?.[1];
  return isSet(child, rest);
}
