import { shell } from "../../../components/util";
import { sanitize } from "./program";

/** What a migration does with one thing that the source has. */
export interface Finding {
  /** The name for `--accept`, such as "hook:notify". */
  readonly name: string;
  /** "blocking" becomes "accepted" with `--accept`. "fatal" can't be accepted. */
  readonly outcome: "carried" | "changed" | "accepted" | "blocking" | "fatal";
  readonly text: string;
}

/** Collects the findings of an inspection. */
export class Report {
  readonly findings: Finding[] = [];
  private readonly accepted: ReadonlySet<string>;

  constructor(accepted: readonly string[]) {
    this.accepted = new Set(accepted);
  }

  /** Adds a finding, and returns true if the user has accepted it. */
  add(outcome: Exclude<Finding["outcome"], "accepted">, subject: string, text: string): boolean {
    const name = sanitize(subject, 300);
    const isAccepted = outcome === "blocking" && this.accepted.has(name);
    this.findings.push({
      name,
      outcome: isAccepted ? "accepted" : outcome,
      text: sanitize(text, 600),
    });
    return isAccepted;
  }
}

export function isBlocking({ outcome }: Finding): boolean {
  return outcome === "blocking" || outcome === "fatal";
}

const headings = {
  carried: "Carried over",
  changed: "Changed",
  accepted: "Accepted",
  blocking: "Blocking, until you fix or accept it",
  fatal: "Blocking, until you fix it",
} satisfies Record<Finding["outcome"], string>;

export function formatReport(findings: readonly Finding[]): string {
  const sections = Object.entries(headings).flatMap(([outcome, heading]) => {
    const lines = findings
      .filter((finding) => finding.outcome === outcome)
      .map(
        ({ name, text }) =>
          `  ${outcome === "blocking" ? shell`--accept ${name}` : name}: ${text}\n`,
      );
    return lines.length === 0 ? [] : `${heading}:\n${lines.join("")}\n`;
  });
  return sections.join("");
}
