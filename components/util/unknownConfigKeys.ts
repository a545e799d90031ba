import { distance } from "fastest-levenshtein";
import { comparable, nearestName } from "./nearestName";

/** Settings of Pulumi's provider for Kubernetes. */
const ofKubernetes: readonly string[] = [
  "alwaysRender",
  "cluster",
  "clusterIdentifier",
  "context",
  "deleteUnreachable",
  "enableConfigMapMutable",
  "enablePatchForce",
  "enableSecretMutable",
  "enableServerSideApply",
  "helmReleaseSettings",
  "kubeClientSettings",
  "kubeconfig",
  "namespace",
  "renderYamlToDirectory",
  "skipUpdateUnreachable",
  "strictMode",
  "suppressDeprecationWarnings",
  "suppressHelmHookWarnings",
  "upsertExistingObjects",
];

/** A program that reads settings with a prefix, and their names. */
export interface Reader {
  readonly prefix: string;
  readonly settings: readonly string[];
}

const kubernetes: Reader = { prefix: "kubernetes", settings: ofKubernetes };

/**
 * What is wrong with settings that nobody reads, since their prefix or their name is mistyped: Pulumi hands them to a
 * provider that doesn't exist. Without `own`, only those of Kubernetes are known.
 */
export function unreadSettings(keys: readonly string[], own?: Reader): string[] {
  return keys.flatMap((key) => {
    const meant = meantBy(key, own);
    return meant === undefined || meant === key
      ? []
      : [`${key}: nobody reads this setting; write \`${meant}\` instead.`];
  });
}

function meantBy(key: string, own: Reader | undefined): string | undefined {
  const [prefix = "", name = ""] = key.split(/:(.*)/s);
  // The component refuses unknown names with its own prefix, and says more.
  if (prefix === own?.prefix) return undefined;
  const ownKey = (meant = nearestName(name, own?.settings ?? []) ?? name): string =>
    `${own?.prefix ?? ""}:${meant}`;
  if (prefix === kubernetes.prefix) {
    if (ofKubernetes.includes(name)) return undefined;
    if (own?.settings.includes(name)) return ownKey(name);
    const near = nearestName(name, ofKubernetes);
    return near === undefined ? undefined : `${prefix}:${near}`;
  }
  if (own !== undefined && isNear(prefix, own.prefix)) return ownKey();
  if (isNear(prefix, kubernetes.prefix)) {
    return `${kubernetes.prefix}:${nearestName(name, ofKubernetes) ?? name}`;
  }
  return own?.settings.includes(name) && name !== "name" ? ownKey(name) : undefined;
}

function isNear(written: string, prefix: string): boolean {
  return distance(comparable(written), comparable(prefix)) <= prefix.length / 4;
}
