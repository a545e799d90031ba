import * as pulumi from "@pulumi/pulumi";

/**
 * Arguments that images of earlier releases don't know, with the first interface that has them. The file
 * docker/library/interface has the number of today's image; images without that file have number 1.
 */
const firstInterface: Readonly<Record<string, number>> = {
  "backup.copy": 2,
  "hypervisors.sshPort": 2,
  recovery: 2,
  "recovery.lease": 3,
  "restore.asOf": 2,
  "vmBackup.copy": 2,
  "vmBackup.timeoutSeconds": 2,
};

/** File of the image with the number of its interface. */
export const interfaceFile = "/usr/local/lib/opennebula-kubernetes/interface";

const announced = /^interface (\d+)$/m;

/** The number that the test pod's container has announced, if it has ended well. */
export function interfaceOf(ended: { exitCode: number; message?: string } | undefined) {
  if (ended?.exitCode !== 0) return undefined;
  return Number(announced.exec(ended.message ?? "")?.[1] ?? 1);
}

/** The numbers of images that may lack an argument. */
export const formerInterfaces: readonly number[] = Array.from(
  { length: Math.max(...Object.values(firstInterface)) - 1 },
  (_, index) => index + 1,
);

/** The given arguments that an image with this interface would ignore. */
export function unknownArguments(number: number, args: object): string[] {
  return Object.entries(firstInterface)
    .filter(([path, first]) => first > number && isGiven(args, path.split(".")))
    .map(([path]) => path);
}

// In a list, one of its items is enough.
function isGiven(value: unknown, [key, ...rest]: readonly string[]): boolean {
  if (value === undefined || value === null || value === false || value === "") return false;
  if (Array.isArray(value)) {
    return value.some((item) => isGiven(item, key === undefined ? [] : [key, ...rest]));
  }
  if (key === undefined || pulumi.Output.isInstance(value) || typeof value !== "object") {
    return true;
  }
  const found: unknown = Object.entries(value).find(([name]) => name === key)?.[1];
  return isGiven(found, rest);
}
