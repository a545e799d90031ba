import type { Plan } from "../../lib/plan/plan";
import {
  chapterTitle,
  dangersLead,
  enginePart,
  outlookLead,
  resourceLines,
} from "../../lib/plan/render/text";
import { inOneLine } from "../../lib/terminal/output";

/** Renders the plans for a terminal. */
export function terminalText(plans: readonly Plan[]): string {
  const texts = plans.map((plan) => [
    formatPlan(plan),
    formatList(outlookLead, "-", plan.outlook),
    formatList(dangersLead, "!", plan.dangers),
    plan.twin === undefined ? "" : `\nUpgrade test on a clone: ${plan.twin}\n`,
    formatPreview(plan),
  ]);
  return texts.map((parts) => parts.join("")).join("\n");
}

function formatList(heading: string, sign: string, lines: readonly string[] = []): string {
  const items = lines.map((text) => `  ${sign} ${inOneLine(text)}\n`);
  return items.length === 0 ? "" : `\n${heading}:\n${items.join("")}`;
}

function formatPreview(plan: Plan): string {
  const part = enginePart(plan);
  if (part === undefined) return "";
  if ("summary" in part) return `\n${part.summary}\n`;
  return [
    "\nPulumi preview:",
    ...part.disagreements.map((text) => `  ≠ ${text}`),
    formatPlan(part.plan),
  ].join("\n");
}

function formatPlan(plan: Plan): string {
  if (plan.steps.length === 0 && plan.chapters.length === 0) {
    return `Stack ${plan.stack}: no changes.\n`;
  }
  const sections = plan.chapters.flatMap(({ frontEnd, sentences: items }) => [
    `${chapterTitle(plan, frontEnd)}:`,
    ...items.map(
      ({ grave: destructive, text }) => `  ${destructive ? "!" : "-"} ${inOneLine(text)}`,
    ),
    "",
  ]);
  const fields = resourceLines(plan).map((line) => `  ${line}`);
  return [...sections, "Fields:", ...fields, ""].join("\n");
}
