import { inOneLine, visible } from "../../terminal/output";
import { type Plan, verdictOf } from "../plan";
import { chapterTitle, dangersLead, enginePart, outlookLead, resourceLines } from "./text";

/**
 * The comment's first line, by which it is found again. It isn't shown. Jobs that compare other stacks or projects have
 * comments of their own.
 */
export function markerOf(subject = ""): string {
  const shown = encodeURIComponent(subject).replaceAll("-", "%2D");
  return ["<!-- opennebula-diff", shown, "-->"].filter((part) => part !== "").join(" ");
}

const headings = {
  nothing: "Nothing changes",
  changes: "What this change does",
  grave: "What this change does: it deletes, replaces or touches data",
};

/** Limits of a comment. */
export interface Room {
  readonly bytes: number;
  /** Link to the whole plan, in Markdown. */
  readonly rest?: string;
}

/** Parts under one title. A part is shown whole or not at all. */
interface Section {
  readonly title: string;
  readonly parts: readonly Part[];
}

interface Part {
  readonly text: string;
  /** Parts of the lowest rank come first if not all fit. */
  readonly rank: number;
}

const ranks = { grave: 0, sentence: 1, fields: 2 } as const;

/** The plans as one comment. If it would be too long, the gravest sentences stay, and the fields go first. */
export function markdownText(
  plans: readonly Plan[],
  room: Room = { bytes: 65_000 },
  subject = "",
): string {
  const head = `${markerOf(subject)}\n### OpenNebula: ${headings[verdictOf(plans)]}\n\n`;
  const rest = room.rest === undefined ? "" : ` The whole plan is in ${room.rest}.`;
  const note = `_Not all of the plan fits into this comment._${rest}\n`;
  const sections = [...plans.flatMap(sectionsOf), ...plans.flatMap(fieldsOf)];
  const kept = fitting(sections, room.bytes - Buffer.byteLength(head + note));
  const all = sections.flatMap(({ parts }) => parts);
  const text = sections
    .map(({ title, parts }) => {
      const shown = parts.filter((part) => kept.has(part)).map((part) => part.text);
      return shown.length === 0 ? "" : `${title}${shown.join("")}\n`;
    })
    .join("");
  return visible(`${(head + text + (kept.size < all.length ? note : "")).trimEnd()}\n`);
}

function fitting(sections: readonly Section[], bytes: number): ReadonlySet<Part> {
  const kept = new Set<Part>();
  const begun = new Set<Section>();
  let left = bytes;
  const all = sections.flatMap((section) => section.parts.map((part) => ({ section, part })));
  for (const { section, part } of all.sort((a, b) => a.part.rank - b.part.rank)) {
    const title = begun.has(section) ? "" : `${section.title}\n`;
    const length = Buffer.byteLength(title + part.text);
    if (length > left) continue;
    left -= length;
    kept.add(part);
    begun.add(section);
  }
  return kept;
}

function sectionsOf(plan: Plan): Section[] {
  const { stack, dangers = [], twin, outlook = [] } = plan;
  const copy = `**Stack ${escaped(stack)}, tried on a copy of the cloud**\n\n`;
  return [
    section(`**${dangersLead}**\n\n`, listed("⚠️ ", dangers), "grave"),
    section(copy, twin === undefined ? [] : [`${escaped(twin)}\n`], "grave"),
    ...chaptersOf(plan),
    ...engineSections(plan),
    section(`**${outlookLead}**\n\n`, listed("", outlook), "sentence"),
  ];
}

function section(title: string, texts: readonly string[], rank: keyof typeof ranks): Section {
  return { title, parts: texts.map((text) => ({ text, rank: ranks[rank] })) };
}

function engineSections(plan: Plan): Section[] {
  const part = enginePart(plan);
  if (part === undefined) return [];
  if ("sentence" in part) return [section("", [`_${escaped(part.sentence)}_\n`], "grave")];
  // The title stands above the engine's plan even without disagreements.
  const texts = ["", ...listed("≠ ", part.disagreements)];
  return [section("#### What Pulumi's engine says\n\n", texts, "grave"), ...chaptersOf(part.plan)];
}

function listed(sign: string, texts: readonly string[]): string[] {
  return texts.map((text) => `- ${sign}${escaped(text)}\n`);
}

function chaptersOf(plan: Plan): Section[] {
  if (plan.steps.length === 0 && plan.chapters.length === 0) {
    return [section("", [`Stack ${code(plan.stack)}: nothing changes.\n`], "sentence")];
  }
  return plan.chapters.map(({ frontEnd, sentences }) => ({
    title: `**${escaped(chapterTitle(plan, frontEnd))}**\n\n`,
    parts: sentences.map(({ grave, text }) => ({
      text: `- ${grave ? "⚠️ " : ""}${escaped(text)}\n`,
      rank: grave ? ranks.grave : ranks.sentence,
    })),
  }));
}

function fieldsOf(plan: Plan): Section[] {
  const part = enginePart(plan);
  const isSaid = part === undefined || "sentence" in part;
  const engine = isSaid ? [] : fieldSections(part.plan, ", as Pulumi's engine sees it");
  return [...fieldSections(plan), ...engine];
}

function fieldSections(plan: Plan, suffix = ""): Section[] {
  const { steps } = plan;
  if (steps.length === 0) return [];
  const lines = resourceLines(plan);
  const title = `Stack ${inHtml(plan.stack)}: ${String(steps.length)} resources, field by field${suffix}`;
  const fence = fenceFor(lines.join("\n"), 3);
  const opening = ["<details>", `<summary>${title}</summary>`, "", `${fence}diff`];
  const text = [...opening, ...lines, fence, "", "</details>", ""].join("\n");
  return [{ title: "", parts: [{ text, rank: ranks.fields }] }];
}

/** Backticks that don't end within the text. */
function fenceFor(text: string, least: number): string {
  const longest = Math.max(0, ...(text.match(/`+/g) ?? []).map(({ length }) => length));
  return "`".repeat(Math.max(least, longest + 1));
}

function code(text: string): string {
  const [line, fence] = [inOneLine(text), fenceFor(text, 1)];
  return fence === "`" ? `\`${line}\`` : `${fence} ${line} ${fence}`;
}

/** Text between tags, where Markdown isn't read. */
function inHtml(text: string): string {
  const named = inOneLine(text).replaceAll("&", "&amp;").replaceAll("<", "&lt;");
  return unlinked(named.replaceAll(">", "&gt;"));
}

/** Text that neither mentions people nor links to other issues: platforms look for these after Markdown. */
function unlinked(text: string): string {
  return text.replaceAll("@", "@\u200b").replace(/([#!])(?=\d)/g, "$1\u200b");
}

/** Text of users, none of which becomes markup. Names of arguments are shown as code. */
export function escaped(text: string): string {
  return inOneLine(text)
    .split(/((?<!`)`[A-Za-z][\w.]*`(?!`))/)
    .map((part, index) =>
      index % 2 === 1 ? part : unlinked(part).replace(/[\\`*_[\]<>#|~&]/g, "\\$&"),
    )
    .join("");
}
