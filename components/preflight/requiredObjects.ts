import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { interfaceFile } from "./imageApiVersion";
import { migratorsScript } from "./migrators";

type Volume = k8s.types.input.core.v1.Volume;
type VolumeProjection = k8s.types.input.core.v1.VolumeProjection;

/** A file that is kept in an object of the user's. */
interface KeptFile {
  readonly path: string;
  readonly key: string;
  readonly existingSecret?: pulumi.Input<string>;
  readonly existingConfigMap?: pulumi.Input<string>;
}

/** Secrets and ConfigMaps of the user's that the front-end's pod needs. */
export interface NeedSettings {
  readonly tls?: { readonly certificateSecret?: pulumi.Input<string> };
  readonly remotes: readonly KeptFile[];
}

/** A key that such an object has to have: without it the pod waits, and says nothing. */
interface Need {
  readonly argument: string;
  readonly kind: "Secret" | "ConfigMap";
  readonly name: pulumi.Input<string>;
  readonly key: string;
}

function needsOf({ tls, remotes }: NeedSettings): Need[] {
  const needs: Need[] = [];
  const certificate = tls?.certificateSecret;
  if (certificate !== undefined) {
    const need = { argument: "tls.certificateSecret", kind: "Secret", name: certificate } as const;
    needs.push({ ...need, key: "tls.crt" }, { ...need, key: "tls.key" });
  }
  for (const { path, key, existingSecret, existingConfigMap } of remotes) {
    const need = { argument: `remotes: ${path}`, key };
    if (existingSecret !== undefined) needs.push({ ...need, kind: "Secret", name: existingSecret });
    if (existingConfigMap !== undefined) {
      needs.push({ ...need, kind: "ConfigMap", name: existingConfigMap });
    }
  }
  return needs;
}

/** Exit code of a container whose last message names something that is missing. */
export const missingCode = 66;

const mountPath = "/needs";

// An object that is made in the same `up` may come a little later, and the kubelet looks again every minute or so.
const script = `
number=0
for need; do
  seconds=0
  until [ -e "${mountPath}/$number" ]; do
    [ "$seconds" -lt 120 ] || { echo "$need"; exit ${missingCode}; }
    sleep 1
    seconds=$((seconds + 1))
  done
  number=$((number + 1))
done
if [ -w /dev/termination-log ]; then
  [ ! -r ${interfaceFile} ] || echo "interface $(cat ${interfaceFile})" >/dev/termination-log
  [ ! -r ${migratorsScript} ] || bash ${migratorsScript} >>/dev/termination-log || true
fi`;

/** Command of a container that looks for files, and the volumes to search. */
export interface Search {
  readonly command: string[];
  readonly args: pulumi.Input<string>[];
  readonly env?: k8s.types.input.core.v1.EnvVar[];
  readonly volumes: Volume[];
  readonly volumeMounts: k8s.types.input.core.v1.VolumeMount[];
}

/** Makes a container fail, with a sentence, if something is missing. */
export function searchFor(settings: NeedSettings): Search {
  const needs = needsOf(settings);
  const command = ["sh", "-c", script, "sh"];
  if (needs.length === 0) return { command, args: [], volumes: [], volumeMounts: [] };
  return {
    command,
    args: needs.map(
      ({ argument, kind, name, key }) =>
        pulumi.interpolate`${argument}: the namespace has no ${kind} "${name}" with the key "${key}"; make it, or name another one.`,
    ),
    volumes: [{ name: "needs", projected: { defaultMode: 0o440, sources: needs.map(sourceOf) } }],
    volumeMounts: [{ name: "needs", mountPath, readOnly: true }],
  };
}

// Optional, so that the container says what is missing: else its pod would wait for it.
function sourceOf({ kind, name, key }: Need, index: number): VolumeProjection {
  const source = { name, optional: true, items: [{ key, path: String(index) }] };
  return kind === "Secret" ? { secret: source } : { configMap: source };
}
