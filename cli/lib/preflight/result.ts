import { inOneLine } from "../terminal/output";

/** The result of one check. */
export interface Finding {
  readonly verdict: "ok" | "warning" | "fails";
  /** The result and, unless that is "ok", what to do. */
  readonly text: string;
}

/** The same with the subject of the check. */
export interface TitledFinding extends Finding {
  readonly subject: string;
}

export const ok = (text: string): Finding => ({ verdict: "ok", text });
export const warning = (text: string): Finding => ({ verdict: "warning", text });
export const fails = (text: string): Finding => ({ verdict: "fails", text });

/** Findings about one subject. */
export function about(subject: string, ...results: readonly Finding[]): TitledFinding[] {
  return results.map(({ verdict, text }) => ({ verdict, subject, text }));
}

/** One line for each finding. */
export function findingLines(findings: readonly TitledFinding[]): string {
  const lines = findings.map(
    ({ verdict, subject, text }) =>
      `${verdict.padEnd("warning".length)}  ${subject}: ${inOneLine(text)}\n`,
  );
  return lines.join("");
}

/** Exit code: 1 if a check fails. */
export function exitCodeOf(findings: readonly Finding[]): number {
  return findings.some(({ verdict }) => verdict === "fails") ? 1 : 0;
}
