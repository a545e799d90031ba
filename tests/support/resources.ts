import type { Evaluation } from "../../cli/lib/evaluate/evaluate";
import type { EvaluationContext } from "../../cli/lib/evaluate/monitor/mockMonitor";
import type { Registration, ResourceRequest } from "../../cli/lib/evaluate/resources/resource";

/** A stack that is rehearsed, in the usual form but for what is named. */
export function siteOf(more: Partial<EvaluationContext> = {}): EvaluationContext {
  const none = { cwd: ".", config: {}, secretKeys: [], withSecrets: false };
  return { project: { name: "p" }, stack: "s", ...none, ...more };
}

/** A resource on its way to the monitor, in the usual form but for what is named. */
export function requestOf(
  type: string,
  name: string,
  more: Partial<ResourceRequest> = {},
): ResourceRequest {
  const none = {
    parent: "",
    provider: "",
    inputs: {},
    sources: {},
    secretOutputs: [],
    aliases: [],
  };
  return { type, name, custom: true, ...none, ...more };
}

/** A resource that a program declared, in the usual form but for what is named. */
export function registrationOf(
  type: string,
  name: string,
  more: Partial<Registration> = {},
): Registration {
  return { ...requestOf(type, name), urn: name, existing: false, state: {}, ...more };
}

/** A rehearsal that found nothing but what is named. */
export function rehearsalOf(more: Partial<Evaluation> = {}): Evaluation {
  return {
    project: "cloud",
    projectFolder: "/cloud",
    stack: "dev",
    defaultProvider: {},
    hasEnvironment: false,
    resources: [],
    images: [],
    files: [],
    outputs: {},
    warnings: [],
    placeholders: [],
    ...more,
  };
}
