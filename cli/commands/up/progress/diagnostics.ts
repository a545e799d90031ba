import type { EngineEvent } from "@pulumi/pulumi/automation";
import { shell } from "../../../../components/util";
import { readableReason } from "./errorText";
import { readableRow } from "./nativeOutput";

/** What the program, the providers and the engine have to say, each thing once. */
export class Messages {
  /** An error was among them. */
  hasError = false;

  constructor(
    private readonly say: (text: string) => void,
    /** What was said already, such as by the preview. */
    private readonly said: Set<string>,
  ) {}

  readonly hear = ({ diagnosticEvent, policyEvent }: EngineEvent): void => {
    if (policyEvent !== undefined) {
      const { policyName, message, resourceUrn, enforcementLevel } = policyEvent;
      const lead = enforcementLevel === "mandatory" ? "Error" : "Warning";
      this.hasError ||= lead === "Error";
      this.sayOnce(`${lead}: ${subjectOf(resourceUrn)}${plain(message)} (policy ${policyName})`);
    }
    if (diagnosticEvent === undefined) return;
    const { severity, message, urn } = diagnosticEvent;
    const text = plain(message);
    const isError = severity === "error";
    if (text === "" || idle.test(text)) return;
    this.hasError ||= isError;
    if (isError) this.sayOnce(`Error: ${subjectOf(urn)}${readableReason(text)}`);
    else if (severity === "warning") this.sayOnce(`Warning: ${subjectOf(urn)}${advised(text)}`);
    else if (severity.startsWith("info")) this.sayOnce(text);
  };

  private sayOnce(text: string): void {
    if (this.said.has(text)) return;
    this.said.add(text);
    this.say(text);
  }
}

// The last words of each failure name no reason, nor does what somebody has stopped; and a provider on PATH matters only if it is too old.
const idle =
  /^((update|preview) (failed|canceled)|using pulumi-\S+ from \$PATH at \S+( expected \S+)?|error hooks execution failed: [^]*\bcode = Unavailable\b[^]*|[^]*\b(context canceled|operation was cancelled for "[^"]*"))$/;

/** Text without the marks for its colours. */
function plain(text: string): string {
  return readableRow(text.replace(/<\{%[^%]*%\}>/g, "")).trim();
}

/** "StatefulSet one: ", for what concerns one resource. */
function subjectOf(urn = ""): string {
  const [type = "", ...name] = urn.split("::").slice(2);
  const kind = type.split(":").at(-1) ?? "";
  return urn === "" || kind === "Stack" ? "" : `${kind} ${name.join("::")}: `;
}

/** The engine's warning about an old provider, with what to do. */
function advised(text: string): string {
  const [, name = "", wanted = "", found = ""] =
    /^resource plugin (\S+) is expected to have version >=(\S+), but has ([^;]*);/.exec(text) ?? [];
  if (name === "") return text;
  const command = shell`pulumi plugin install resource ${name} ${wanted}`;
  return (
    `Pulumi's provider ${name} is version ${found || "unknown"}, and the program needs ${wanted} or newer: what it says of changes may be wrong. ` +
    `Run ${command}, and take pulumi-resource-${name} off PATH if it is there.`
  );
}
