import type { Rehearsal } from "../../cli/lib/evaluate/evaluate";
import type { Site } from "../../cli/lib/evaluate/monitor/mockMonitor";
import type { Registration, Request } from "../../cli/lib/evaluate/resources/resource";

/** A stack that is rehearsed, in the usual form but for what is named. */
export function siteOf(more: Partial<Site> = {}): Site {
  const none = { folder: ".", config: {}, secretKeys: [], withSecrets: false };
  return { project: { name: "p" }, stack: "s", ...none, ...more };
}

/** A resource on its way to the monitor, in the usual form but for what is named. */
export function requestOf(type: string, name: string, more: Partial<Request> = {}): Request {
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
export function rehearsalOf(more: Partial<Rehearsal> = {}): Rehearsal {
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
