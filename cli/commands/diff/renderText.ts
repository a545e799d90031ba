import type { Plan } from "../../lib/plan/plan";
import {
  chapterTitle,
  dangersLead,
  enginePart,
  outlookLead,
  resourceLines,
} from "../../lib/plan/render/text";
import { inOneLine } from "../../lib/terminal/output";

/** The plans for a reader at a terminal. */
export function terminalText(plans: readonly Plan[]): string {
  const texts = plans.map((plan) => [
    planText(plan),
    listed(outlookLead, "-", plan.outlook),
    listed(dangersLead, "!", plan.dangers),
    plan.twin === undefined ? "" : `\nOn a copy of the cloud: ${plan.twin}\n`,
    engineText(plan),
  ]);
  return texts.map((parts) => parts.join("")).join("\n");
}

function listed(lead: string, sign: string, lines: readonly string[] = []): string {
  const items = lines.map((text) => `  ${sign} ${inOneLine(text)}\n`);
  return items.length === 0 ? "" : `\n${lead}:\n${items.join("")}`;
}

function engineText(plan: Plan): string {
  const part = enginePart(plan);
  if (part === undefined) return "";
  if ("sentence" in part) return `\n${part.sentence}\n`;
  return [
    "\nWhat Pulumi's engine says:",
    ...part.disagreements.map((text) => `  ≠ ${text}`),
    planText(part.plan),
  ].join("\n");
}

function planText(plan: Plan): string {
  if (plan.steps.length === 0 && plan.chapters.length === 0) {
    return `Stack ${plan.stack}: nothing changes.\n`;
  }
  const chapters = plan.chapters.flatMap(({ frontEnd, sentences }) => [
    `${chapterTitle(plan, frontEnd)}:`,
    ...sentences.map(({ grave, text }) => `  ${grave ? "!" : "-"} ${inOneLine(text)}`),
    "",
  ]);
  const fields = resourceLines(plan).map((line) => `  ${line}`);
  return [...chapters, "Fields:", ...fields, ""].join("\n");
}
