// The Vault Agent Injector rejects a pod without a ServiceAccount token, and the front-end's pods mount none.
import type { PodPart } from "../pod";

type Annotations = NonNullable<PodPart["annotations"]>;

const injectKey = "vault.hashicorp.com/agent-inject";
const tokenVolumeKey = "vault.hashicorp.com/agent-service-account-token-volume-name";

const tokenVolume = {
  name: "vault-agent-token",
  projected: { sources: [{ serviceAccountToken: { path: "token" } }] },
};

/** Returns true unless the annotation is missing, or is one of Go's spellings of false. */
function injectsAgent({ [injectKey]: value = "false" }: Annotations): boolean {
  return typeof value !== "string" || !/^(0|f|false)?$/i.test(value);
}

/** Adds a token that only Vault Agent mounts, if the pod asks for the agent and names no token volume itself. */
export function withVaultToken(part: PodPart): PodPart {
  const { annotations = {}, volumes = [] } = part;
  if (!injectsAgent(annotations) || tokenVolumeKey in annotations) return part;
  return {
    ...part,
    annotations: { ...annotations, [tokenVolumeKey]: tokenVolume.name },
    volumes: [...volumes, tokenVolume],
  };
}

/** Limits Vault Agent to its init container, for a pod that must finish. */
export function withoutVaultSidecar(annotations: Annotations): Annotations {
  if (!injectsAgent(annotations)) return annotations;
  return { ...annotations, "vault.hashicorp.com/agent-pre-populate-only": "true" };
}

/** Warns if the annotations of all objects ask for Vault Agent. */
export function checkVaultAnnotations(annotations: Annotations): string | undefined {
  if (!injectsAgent(annotations)) return undefined;
  return `annotations: "${injectKey}" applies to every pod, and Vault's injector rejects those without a ServiceAccount token. Move Vault's annotations to \`pod.annotations\`.`;
}
