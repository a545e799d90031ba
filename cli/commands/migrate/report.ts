import { shell } from "../../../components/util";
import { formatShortList } from "../../lib/util/format";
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
  private readonly added: Finding[] = [];
  private readonly accepted: ReadonlySet<string>;

  constructor(accepted: readonly string[]) {
    this.accepted = new Set(accepted);
  }

  /** The findings. What still points to the source doesn't count as carried over. */
  get findings(): Finding[] {
    const names = new Set(this.added.map(({ name }) => name));
    return this.added.filter(
      ({ name, outcome }) => outcome !== "carried" || !names.has(`reference:${name}`),
    );
  }

  /** Blocks if there are any `references` to the source. `remedy` is the step that changes them. */
  addReference(subject: string, references: readonly string[], remedy: string): void {
    if (references.length === 0) return;
    const text = `points to the old front-end (${formatShortList(references)}). Move that service or data to another server, and ${remedy}. If you accept, keep the old server until you have. After the cutover, localhost is the pod.`;
    this.add("blocking", `reference:${subject}`, text);
  }

  /** Adds a finding, and returns true if the user has accepted it. */
  add(outcome: Exclude<Finding["outcome"], "accepted">, subject: string, text: string): boolean {
    const name = sanitize(subject, 300);
    const isAccepted = outcome === "blocking" && this.accepted.has(name);
    this.added.push({
      name,
      outcome: isAccepted ? "accepted" : outcome,
      text: sanitize(text, 600),
    });
    return isAccepted;
  }
}

/** Describes an entry or file that the user has added or changed since the previous inspection. */
export function describeKeptInput(path: string): Finding {
  const text =
    "differs from the source, and is kept. Remove the entry or file to follow the source again.";
  return { name: sanitize(`input:${path}`, 300), outcome: "changed", text };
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
