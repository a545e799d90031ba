import { getKind } from "../../../cli/lib/kubernetes/objects";
import type { DesiredState } from "../../../cli/lib/pulumi/desiredState";
import { type JsonObject, mapObject, getObject } from "../../../cli/lib/util/json";
import { sampleKeys } from "../util/sampleKeys";

/** The UID of every live object. */
export const liveObjectUid = "5d1e5f0c-0000-4000-8000-000000000001";
/** The front-end's secret values by Secret key. */
export const liveSecretValues: Readonly<Record<string, string>> = {
  "oneadmin-password": "the-password-that-users-know",
  "ssh-private-key": sampleKeys.openssh.privateKey,
  ssh_host_key: sampleKeys.openssh.privateKey,
  "tls.key": sampleKeys.sec1.privateKey,
  password: "the-password-of-the-backups",
};

/** Converts a desired object to the live object that the Pulumi provider creates. */
function toLiveObject(object: JsonObject): JsonObject {
  const { stringData, ...rest } = object;
  const data = mapObject(getObject({ stringData: stringData ?? {} }, "stringData"), (_, key) =>
    Buffer.from(liveSecretValues[key] ?? "other").toString("base64"),
  );
  // As the provider creates objects since 4.29. tests/unit/cli/lib/adopt/ownership.spec.ts covers the other forms.
  const manager = { manager: "pulumi-kubernetes", operation: "Update" };
  const managedFields = [{ ...manager, time: "2026-12-01T10:00:00Z" }];
  const metadata = { ...getObject(object, "metadata"), uid: liveObjectUid, managedFields };
  // Also replace a declared `data` field, because its real keys are derived from real passwords.
  return { ...rest, ...(getKind(object) === "Secret" && { data }), metadata };
}

/** Returns the live objects of a deployed stack. Their generated name suffixes differ from those of the evaluation. */
export function buildLiveObjects({ resources }: DesiredState): JsonObject[] {
  const objects = resources.flatMap(({ object }) => (object ? [toLiveObject(object)] : []));
  const text = JSON.stringify(objects).replaceAll(
    /-([0-9a-f]{8})(?=")/g,
    (_, hash: string) => `-${hash.split("").reverse().join("")}`,
  );
  return JSON.parse(text) as JsonObject[];
}
