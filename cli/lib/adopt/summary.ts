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

/** Says whose front-end runs in the cluster: its name, version and age, and what it has. */
export async function descriptionOf(api: Api, live: JsonObject, now = Date.now()): Promise<string> {
  const { version = "unknown" } = releaseOf(live);
  const since = textAt(live, "metadata", "creationTimestamp") ?? "";
  const changed = findPulumiEntry(live);
  const facts = [
    `OpenNebula ${version}`,
    `made on ${since.slice(0, 10)}`,
    `last deployed ${agoText(textAt(changed, "time") ?? since, now)}`,
    // Nobody waits long for OpenNebula.
    ...(await inTime(contentOf(api, live), 8, [])),
  ];
  return `${nameOf(live) ?? ""} in namespace ${namespaceOf(live) ?? ""} (${facts.join(", ")})`;
}

/** Numbers of hypervisors and virtual machines. */
async function contentOf(api: Api, live: JsonObject): Promise<string[]> {
  const pod = await commandingPod(api, live);
  const lines = await api.exec(pod, "oned", ["bash", "-c", script]);
  const [hosts, machines] = lines.trim().split(/\s+/);
  if (hosts === undefined || machines === undefined) return [];
  return [counted(hosts, "hypervisor"), counted(machines, "virtual machine")];
}

function counted(number: string, noun: string): string {
  return `${number} ${noun}${number === "1" ? "" : "s"}`;
}

// Without a match, grep ends with an error.
const script = "onehost list --xml | grep -c '<HOST>'; onevm list all --xml | grep -c '<VM>'; true";

/** What becomes of the rest: what `up` deletes, and what it makes anew or a second time. */
export function consequencesOf({ lacking, leftOver }: FoundState): string[] {
  const isMadeAnew = ({ type }: Registration): boolean => /^(random|tls):/.test(type);
  const isForeign = ({ type }: Registration): boolean =>
    !/^(random|tls|kubernetes|docker|docker-build):/.test(type);
  const titles = (some: readonly Registration[]): string[] =>
    some.map(({ type, name }) => `${className(type)} ${name}`);
  const anew = titles(lacking.filter(isMadeAnew));
  const hasAuthority = lacking.some(({ type }) => className(type) === "SelfSignedCert");
  const foreign = titles(lacking.filter(isForeign));
  return [
    ...(leftOver === 0
      ? []
      : [`\`up\` deletes ${leftOver} objects that the program doesn't declare any more.`]),
    ...(anew.length === 0
      ? []
      : [
          `Only the lost state had ${enumerated(anew)}, so \`up\` makes new ones.${hasAuthority ? " Clients must trust the new authority (output caCertificate)." : ""}`,
        ]),
    ...(foreign.length === 0
      ? []
      : [
          `Not in this cluster, so made a second time unless you import them first: ${enumeratedBriefly(foreign)}.`,
        ]),
  ];
}
