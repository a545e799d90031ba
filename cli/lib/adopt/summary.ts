import { className, type Registration } from "../evaluate/resources/resource";
import type { Api } from "../kubernetes/client";
import { commandingPod, releaseOf } from "../kubernetes/frontEndLabels";
import { nameOf, namespaceOf } from "../kubernetes/objectMeta";
import { inTime } from "../util/async";
import { type JsonObject, textAt } from "../util/json";
import { enumerated, enumeratedBriefly } from "../util/text";
import { agoText } from "../util/time";
import type { FoundState } from "./buildState";
import { findPulumiEntry } from "./fieldManagers";

/** Describes a live front-end: its name, version, age, and numbers of hypervisors and VMs. */
export async function descriptionOf(api: Api, live: JsonObject, now = Date.now()): Promise<string> {
  const { version = "unknown" } = releaseOf(live);
  const since = textAt(live, "metadata", "creationTimestamp") ?? "";
  const changed = findPulumiEntry(live);
  const facts = [
    `OpenNebula ${version}`,
    `created on ${since.slice(0, 10)}`,
    `last deployed ${agoText(textAt(changed, "time") ?? since, now)}`,
    // The counts are optional, so don't wait long for OpenNebula.
    ...(await inTime(countHostsAndVms(api, live), 8, [])),
  ];
  return `${nameOf(live) ?? ""} in namespace ${namespaceOf(live) ?? ""} (${facts.join(", ")})`;
}

async function countHostsAndVms(api: Api, live: JsonObject): Promise<string[]> {
  const pod = await commandingPod(api, live);
  const lines = await api.exec(pod, "oned", ["bash", "-c", script]);
  const [hosts, vms] = lines.trim().split(/\s+/);
  if (hosts === undefined || vms === undefined) return [];
  return [formatCount(hosts, "hypervisor"), formatCount(vms, "VM")];
}

function formatCount(number: string, noun: string): string {
  return `${number} ${noun}${number === "1" ? "" : "s"}`;
}

// grep exits with 1 if nothing matches.
const script = "onehost list --xml | grep -c '<HOST>'; onevm list all --xml | grep -c '<VM>'; true";

/** Describes what `up` will delete, regenerate or duplicate after adoption. */
export function consequencesOf({ lacking, leftOver }: FoundState): string[] {
  const isRegenerated = ({ type }: Registration): boolean => /^(random|tls):/.test(type);
  const isForeign = ({ type }: Registration): boolean =>
    !/^(random|tls|kubernetes|docker|docker-build):/.test(type);
  const titles = (resources: readonly Registration[]): string[] =>
    resources.map(({ type, name }) => `${className(type)} ${name}`);
  const regenerated = titles(lacking.filter(isRegenerated));
  const hasCa = lacking.some(({ type }) => className(type) === "SelfSignedCert");
  const foreign = titles(lacking.filter(isForeign));
  return [
    ...(leftOver === 0
      ? []
      : [`\`up\` deletes ${leftOver} objects that the program no longer declares.`]),
    ...(regenerated.length === 0
      ? []
      : [
          `Only the lost state had ${enumerated(regenerated)}, so \`up\` regenerates them.${hasCa ? " Clients must trust the new CA (output caCertificate)." : ""}`,
        ]),
    ...(foreign.length === 0
      ? []
      : [
          `These resources aren't in this cluster and will be created again unless you import them first: ${enumeratedBriefly(foreign)}.`,
        ]),
  ];
}
