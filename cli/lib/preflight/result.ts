import { inOneLine } from "../terminal/output";

/** The result of one preflight check. */
export interface Finding {
  readonly verdict: "ok" | "warning" | "fails";
  /** The result and, unless the verdict is "ok", how to fix it. */
  readonly text: string;
}

/** A finding with the subject of its check, such as "Storage". */
export interface TitledFinding extends Finding {
  readonly subject: string;
}

export const ok = (text: string): Finding => ({ verdict: "ok", text });
export const warning = (text: string): Finding => ({ verdict: "warning", text });
export const fails = (text: string): Finding => ({ verdict: "fails", text });

// These subjects are part of the JSON output, so only their display names differ.
const displayNames: Readonly<Record<string, string>> = { Room: "Capacity", Rights: "Permissions" };

/** Adds a subject to findings. */
export function about(subject: string, ...results: readonly Finding[]): TitledFinding[] {
  return results.map(({ verdict, text }) => ({ verdict, subject, text }));
}

/** Formats one line per finding. */
export function findingLines(findings: readonly TitledFinding[]): string {
  const lines = findings.map(
    ({ verdict, subject, text }) =>
      `${verdict.padEnd("warning".length)}  ${displayNames[subject] ?? subject}: ${inOneLine(text)}\n`,
  );
  return lines.join("");
}

/** Returns 1 if any check failed, otherwise 0. */
export function exitCodeOf(findings: readonly Finding[]): number {
  return findings.some(({ verdict }) => verdict === "fails") ? 1 : 0;
}
