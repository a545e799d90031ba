import type * as k8s from "@pulumi/kubernetes";
import {
  parseQuantity,
  labelKeyRule,
  type Problems,
  resourceRule,
  type Rule,
  type Violation,
} from "../validation";

type ResourceRequirements = k8s.types.input.core.v1.ResourceRequirements;
type Amounts = ReadonlyMap<string, string>;

/** Resources that Kubernetes can overcommit. */
const overcommittable = ["cpu", "memory", "ephemeral-storage"];

const hugePages = "hugepages-";

/** Validates a container's resource requests and limits. Outputs are skipped. */
export function checkResources(
  problems: Problems,
  property: string,
  { requests, limits }: ResourceRequirements,
): void {
  const requested = getKnownAmounts(requests);
  const limited = getKnownAmounts(limits);
  checkAmounts(problems, `${property}.requests`, requested);
  checkAmounts(problems, `${property}.limits`, limited);
  for (const [name, amount] of requested) {
    problems.check(`${property}.requests.${name}`, amount, () =>
      checkRequestAgainstLimit(name, amount, limited.get(name)),
    );
  }
  const names = [...requested.keys(), ...limited.keys()];
  if (names.some((name) => name.startsWith(hugePages)) && !names.some(isCpuOrMemory)) {
    const violation = "has huge pages but no cpu or memory. Add one of the two.";
    problems.addWithoutValue(property, violation, "Required");
  }
}

/** Validates default limits that apply to all containers. */
export function checkLimits(
  problems: Problems,
  property: string,
  limits: Readonly<Record<string, string>>,
): void {
  for (const [name, amount] of Object.entries(limits)) {
    if (overcommittable.includes(name)) {
      problems.check(`${property}.${name}`, amount, resourceRule(name));
    } else {
      const violation = `can't be set for all containers. Use ${overcommittable.join(", ")}, and set other resources in \`services\`.`;
      problems.add(property, name, violation, "NotSupported");
    }
  }
}

function isCpuOrMemory(name: string): boolean {
  return name === "cpu" || name === "memory";
}

function checkRequestAgainstLimit(
  name: string,
  amount: string,
  limit: string | undefined,
): Violation | undefined {
  if (
    !overcommittable.includes(name) &&
    (limit === undefined || parseQuantity(amount) !== parseQuantity(limit))
  ) {
    return "must equal the limit, because this resource can't be overcommitted. Set both to the same amount.";
  }
  return limit !== undefined && parseQuantity(amount) > parseQuantity(limit)
    ? `exceeds the limit of ${limit}. Lower the request or raise the limit.`
    : undefined;
}

function checkAmounts(problems: Problems, property: string, amounts: Amounts): void {
  for (const [name, amount] of amounts) {
    problems.check(property, name, nameRule);
    if (nameRule(name) !== undefined) continue;
    problems.check(
      `${property}.${name}`,
      amount,
      (value) => resourceRule(name)(value) ?? checkWholeUnits(name, parseQuantity(value)),
    );
  }
}

const nameRule: Rule<string> = (name) =>
  overcommittable.includes(name) ||
  (name.startsWith(hugePages) && parseQuantity(name.slice(hugePages.length)) > 0) ||
  (name.includes("/") && !name.startsWith("requests.") && labelKeyRule(name) === undefined)
    ? undefined
    : 'is not a container resource. Use "cpu", "memory", "ephemeral-storage", or an extended resource such as "example.net/gpu".';

// Devices and huge pages can only be allocated in whole units.
function checkWholeUnits(name: string, amount: number): Violation | undefined {
  if (overcommittable.includes(name)) return undefined;
  const unit = name.startsWith(hugePages) ? parseQuantity(name.slice(hugePages.length)) : 1;
  return amount % unit === 0 ? undefined : `must be a multiple of ${unit}.`;
}

function getKnownAmounts(amounts: ResourceRequirements["requests"]): Amounts {
  const entries = Object.entries(amounts ?? {}).flatMap(
    ([name, amount]: [string, unknown]): [string, string][] =>
      typeof amount === "string" ? [[name, amount]] : [],
  );
  return new Map(entries);
}
