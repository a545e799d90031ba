import { isObject, type JsonObject, objectsAt, textAt } from "../../util/json";
import { enumeratedBriefly } from "../../util/text";
import type { Step } from "../compare/step";
import type { FrontEndChange } from "../frontEndChange";
import { composed, listed, type Rule, sentence } from "../planItem";
import { calm } from "./podRestart";
import { argumentsOf, because } from "./restartReasons";

/** What becomes of a hypervisor's virtual machines if it dies, as far as the arguments tell. */
type Prospect = "elsewhere" | "unproven" | "alone" | "waiting";

const words: Readonly<Record<Prospect, (names: string, isOne: boolean) => string>> = {
  elsewhere: (names) => `virtual machines on shared storage start elsewhere if ${names} dies`,
  unproven: (names, isOne) =>
    `virtual machines of ${names} wait until somebody has seen that ${isOne ? "it is" : "the host is"} off, since ${isOne ? "it has" : "these hosts have"} no \`powerControl\``,
  alone: (names) => `no other hypervisor takes over if ${names} dies`,
  waiting: () => "virtual machines of a dead hypervisor wait until it is back",
};

/** Sentence about what becomes of virtual machines whose hypervisor dies. */
export const recoveryRule: Rule = (change) => {
  const about = recoverySteps(change);
  const [before, after] = argumentsOf(change) ?? [];
  if (about.length === 0 || before === undefined || after === undefined) return [];
  const [was, is] = [before, after].map((args) => args["recovery"] !== undefined);
  // The sentence about these hosts says it.
  const [former, present] = [before, after].map((args) => [...prospectsIn(args).keys()].sort());
  if (was === is && former?.join() !== present?.join()) return [];
  const clauses = prospectClauses(change);
  const why = because(change, "hypervisors", "recovery");
  const lead = was === is ? why.trim() : is ? "with `recovery`" : "without `recovery`";
  const told = `${lead}, ${listed(clauses)}`;
  const head =
    clauses.length > 0 ? told : `only the pod that watches the hypervisors restarts${why}`;
  const details = clauses.length > 0 ? calm(change) : [];
  const isLoss = was === true && is === false;
  const said = sentence(isLoss ? "loss" : "hypervisors", composed(head, details), about, isLoss);
  return [clauses.length > 0 ? { ...said, clause: told } : said];
};

/** Clauses about the hypervisors whose death has other consequences than before. */
export function prospectClauses(change: FrontEndChange): string[] {
  const [before, after] = (argumentsOf(change) ?? []).map(prospectsIn);
  if (before === undefined || after === undefined) return [];
  const others = [...after].filter(([host, prospect]) => before.get(host) !== prospect);
  // Without `recovery`, a new host is like the others.
  const isNews = [...before.values(), ...after.values()].some((one) => one !== "waiting");
  if (!isNews) return [];
  return (Object.keys(words) as Prospect[]).flatMap((prospect) => {
    const names = others.flatMap(([host, found]) => (found === prospect ? [host] : []));
    if (names.length === 0) return [];
    const isAll = prospect === "elsewhere" && names.length === after.size;
    const list = enumeratedBriefly(names);
    const text = prospect === "unproven" ? list : list.replace(/ and (?=[^ ]*$)/, " or ");
    return [words[prospect](isAll ? "a hypervisor" : text, names.length === 1)];
  });
}

function prospectsIn(args: JsonObject): ReadonlyMap<string, Prospect> {
  const recovery = args["recovery"];
  const hosts = objectsAt(args, "hypervisors");
  const prospectOf = (host: JsonObject): Prospect => {
    if (!isObject(recovery)) return "waiting";
    if (hosts.length === 1) return "alone";
    const isProven = recovery["lease"] === true || host["powerControl"] !== undefined;
    return isProven ? "elsewhere" : "unproven";
  };
  return new Map(hosts.map((host) => [textAt(host, "name") ?? "", prospectOf(host)]));
}

/** Steps for the pod that watches the hypervisors. */
export function recoverySteps({ name, steps }: FrontEndChange): Step[] {
  return steps.filter((step) => step.name === `${name}-recovery`);
}
