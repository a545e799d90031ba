import type { Finding, Findings } from "../../lib/frontend/checkFindings";
import { escaped } from "../../lib/plan/render/markdown";
import { inOneLine, visible } from "../../lib/terminal/output";
import { type Proof, states, type Step, type Test, testsOf } from "./smokeTestResult";

const signs = { proven: "✅", failed: "❌", impossible: "➖" } as const;

/** A page in Markdown for people who want to know whether a cloud works. */
export function page(frontEnd: string, proof: Proof, found: Findings): string {
  const { time, version, seconds, steps } = proof;
  const when = time.replace("T", " ").replace(/:\d\dZ$/, " UTC");
  const text = [
    `# ${escaped(frontEnd)}: does this cloud work?`,
    "",
    `**${verdict(proof, found)}**`,
    "",
    `OpenNebula ${escaped(version)}, ${found.machines} virtual machines on ${found.hypervisors} hypervisors. Tried on ${when} with tiny virtual machines, within ${seconds} s. Nothing of them is left.`,
    ...steps.flatMap(stepLines),
    ...agreementLines(found),
    "",
  ];
  return visible(text.join("\n"));
}

/** The result in one sentence. */
export function verdict(proof: Proof, { findings }: Findings): string {
  const [proven, failed, impossible] = states.map((state) => testsOf(proof, state).length);
  const bad = findings.filter(({ severity }) => severity !== "waste").length;
  const rest = impossible ? ` ${impossible} couldn't be tried here.` : "";
  const points =
    bad === 0
      ? ""
      : ` OpenNebula and its hypervisors disagree in ${bad} point${bad === 1 ? "" : "s"}.`;
  const tried = `${proven} of ${(proven ?? 0) + (failed ?? 0)} tests passed.`;
  return (
    (failed ? "No, not all of it: " : bad > 0 ? "It does, but: " : "Yes: ") + tried + rest + points
  );
}

function stepLines({ title, tests }: Step): string[] {
  const none = "- ➖ not tried, since no virtual machine runs";
  return ["", `## ${title}`, "", ...(tests.length === 0 ? [none] : tests.map(testLine))];
}

function testLine({ subject, state, text, seconds }: Test): string {
  const said = escaped(inOneLine(text));
  const duration = seconds === undefined || state !== "proven" ? "" : ` (${seconds} s)`;
  if (subject === undefined) return `- ${signs[state]} not tried: ${said}`;
  return `- ${signs[state]} ${escaped(subject)} ${said}${duration}`;
}

function agreementLines({ findings, notCompared }: Findings): string[] {
  const title = ["", "## OpenNebula and its hypervisors agree", ""];
  const missing = notCompared.map(
    ({ host, reason }) => `- ➖ ${escaped(host)} wasn't compared: ${escaped(reason)}`,
  );
  const lines = [...findings.map(findingLine), ...missing];
  return [
    ...title,
    ...(lines.length === 0 ? ["- ✅ about all virtual machines and disks"] : lines),
  ];
}

function findingLine({ severity, sentence, advice }: Finding): string {
  const text = escaped([sentence, advice ?? ""].join(" ").trim());
  return `- ${severity === "waste" ? signs.impossible : signs.failed} ${severity}: ${text}`;
}
