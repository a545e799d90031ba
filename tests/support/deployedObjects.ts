import { getKind } from "../../cli/lib/kubernetes/objectMeta";
import type { DesiredState } from "../../cli/lib/pulumi/desiredState";
import { type JsonObject, mapObject, getObject } from "../../cli/lib/util/json";
import { sampleKeys } from "./sampleKeys";

/** The uid of each object. */
export const uid = "5d1e5f0c-0000-4000-8000-000000000001";
/** Secrets of the front-end, by their names in the cluster. */
export const kept: Readonly<Record<string, string>> = {
  "oneadmin-password": "the-password-that-users-know",
  "ssh-private-key": sampleKeys.openssh.privateKey,
  ssh_host_key: sampleKeys.openssh.privateKey,
  password: "the-password-of-the-backups",
};

/** A declared object as Pulumi's provider has left it in the cluster. */
function deployed(object: JsonObject): JsonObject {
  const { stringData, ...rest } = object;
  const data = mapObject(getObject({ stringData: stringData ?? {} }, "stringData"), (_, key) =>
    Buffer.from(kept[key] ?? "other").toString("base64"),
  );
  // As the provider creates objects since 4.29. tests/unit/cli/lib/adopt/fieldManagers.spec.ts covers the other forms.
  const manager = { manager: "pulumi-kubernetes", operation: "Update" };
  const managedFields = [{ ...manager, time: "2026-12-01T10:00:00Z" }];
  const metadata = { ...getObject(object, "metadata"), uid, managedFields };
  // What is declared as data has keys that are made of real passwords.
  return { ...rest, ...(getKind(object) === "Secret" && { data }), metadata };
}

/** What a cluster has after the deployment of a stack. Its generated names are others than the rehearsal's. */
export function deployedObjects({ resources }: DesiredState): JsonObject[] {
  const objects = structuredClone(resources).flatMap(({ object }) =>
    object ? [deployed(object)] : [],
  );
  const text = JSON.stringify(objects).replaceAll(
    /-([0-9a-f]{8})(?=")/g,
    (_, hash: string) => `-${hash.split("").reverse().join("")}`,
  );
  return JSON.parse(text) as JsonObject[];
}
