import { type JsonObject, objectsAt, textAt, textsAt } from "../util/json";

/** How bad a finding is, the gravest first. */
export const severities = ["danger", "wrong", "lost", "waste"] as const;
export type Severity = (typeof severities)[number];

/** A point in which OpenNebula and its hypervisors disagree. */
export interface Finding {
  readonly id: string;
  readonly severity: Severity;
  readonly sentence: string;
  readonly advice: string | undefined;
  /** Steps that would repair it; none if only a person can. */
  readonly repair: readonly string[];
}

/** A hypervisor that wasn't compared. */
export interface NotCompared {
  readonly host: string;
  readonly reason: string;
}

/** Answer of the role check, with the gravest finding first. */
export interface Findings {
  readonly machines: number;
  readonly hypervisors: number;
  readonly seconds: number;
  readonly findings: readonly Finding[];
  readonly notCompared: readonly NotCompared[];
}

/** Reads the answer of the role check. */
export function findingsIn(answer: JsonObject): Findings {
  const number = (key: string): number => Number(answer[key] ?? 0);
  const rank = ({ severity }: Finding): number => severities.indexOf(severity);
  return {
    machines: number("machines"),
    hypervisors: number("hypervisors"),
    seconds: number("seconds"),
    findings: objectsAt(answer, "findings")
      .map(findingIn)
      .sort((one, other) => rank(one) - rank(other)),
    notCompared: objectsAt(answer, "notCompared").map((one) => ({
      host: textAt(one, "host") ?? "",
      reason: textAt(one, "reason") ?? "",
    })),
  };
}

function findingIn(one: JsonObject): Finding {
  return {
    id: textAt(one, "id") ?? "",
    // A newer image may know more of them.
    severity: severities.find((each) => each === one["severity"]) ?? "wrong",
    sentence: textAt(one, "sentence") ?? "",
    advice: textAt(one, "advice"),
    repair: textsAt(one, "repair"),
  };
}

/** Numbers of findings in words, such as "2 dangers, 1 wrong"; empty without any. */
export function countsOf(findings: readonly Finding[]): string {
  const counts = severities.flatMap((severity) => {
    const count = findings.filter((one) => one.severity === severity).length;
    const ending = severity === "danger" && count > 1 ? "s" : "";
    return count === 0 ? [] : [`${count} ${severity}${ending}`];
  });
  return counts.join(", ");
}
