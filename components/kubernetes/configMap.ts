import { createHash } from "node:crypto";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { annotate } from "./metadata";
import { getContentOptions, type Scope } from "./scope";

/** Creates a ConfigMap of long files, such as scripts. Pulumi's diffs show a changed checksum instead of the content. */
export function createFilesConfigMap(
  scope: Pick<Scope, "opts">,
  resource: string,
  metadata: k8s.types.input.meta.v1.ObjectMeta,
  data: pulumi.Input<Record<string, pulumi.Input<string>>>,
  binaryData?: Record<string, string>,
): k8s.core.v1.ConfigMap {
  // A secret checksum would make all of `metadata` secret, including the name. The hash doesn't reveal the files.
  const checksum = pulumi
    .unsecret(pulumi.jsonStringify(binaryData ? [data, binaryData] : data))
    .apply((json) => createHash("sha256").update(json).digest("hex").slice(0, 16));
  // Without a visible difference, Pulumi prints the whole object, including the hidden fields.
  const args = {
    metadata: annotate(metadata, { "opennebula-kubernetes/checksum": checksum }),
    data,
    ...(binaryData && { binaryData }),
  };
  return new k8s.core.v1.ConfigMap(resource, args, {
    ...getContentOptions(scope),
    hideDiffs: binaryData ? ["data", "binaryData"] : ["data"],
  });
}
