import type { EngineEvent } from "@pulumi/pulumi/automation";
import { shell } from "../../../../components/util";

/** Prints diagnostics from the program, the providers and the engine, without duplicates. */
export class DiagnosticPrinter {
  hasError = false;

  constructor(
    private readonly log: (text: string) => void,
    /** Messages that were already printed, for example by the preview. */
    private readonly printed: Set<string>,
  ) {}

  readonly onEvent = ({ diagnosticEvent, policyEvent }: EngineEvent): void => {
    if (policyEvent !== undefined) {
      const { policyName, message, resourceUrn, enforcementLevel } = policyEvent;
      const level = enforcementLevel === "mandatory" ? "Error" : "Warning";
      this.hasError ||= level === "Error";
      this.printOnce(
        `${level}: ${formatResourcePrefix(resourceUrn)}${stripColors(message)} (policy ${policyName})`,
      );
    }
    if (diagnosticEvent === undefined) return;
    const { severity, message, urn } = diagnosticEvent;
    const text = stripColors(message);
    const isError = severity === "error";
    if (text === "" || noise.test(text)) return;
    this.hasError ||= isError;
    if (isError) this.printOnce(`Error: ${formatResourcePrefix(urn)}${simplifyError(text)}`);
    else if (severity === "warning") {
      this.printOnce(`Warning: ${formatResourcePrefix(urn)}${addPluginHint(text)}`);
    } else if (severity.startsWith("info")) this.printOnce(text);
  };

  private printOnce(text: string): void {
    if (this.printed.has(text)) return;
    this.printed.add(text);
    this.log(text);
  }
}

// Diagnostics without useful content: the final "update failed", cancellation errors, and the notice about a plugin on
// PATH.
const noise =
  /^((update|preview) (failed|canceled)|using pulumi-\S+ from \$PATH at \S+( expected \S+)?|error hooks execution failed: [^]*\bcode = Unavailable\b[^]*|[^]*\b(context canceled|operation was cancelled for "[^"]*"))$/;

function stripColors(text: string): string {
  return text.replace(/<\{%[^%]*%\}>/g, "").trim();
}

/** Returns a prefix such as "StatefulSet one: ", or "" for a diagnostic about the whole stack. */
function formatResourcePrefix(urn = ""): string {
  const [type = "", ...name] = urn.split("::").slice(2);
  const kind = type.split(":").at(-1) ?? "";
  return urn === "" || kind === "Stack" ? "" : `${kind} ${name.join("::")}: `;
}

/** Rewrites the engine's warning about an outdated provider to include the remedy. */
function addPluginHint(text: string): string {
  const [, name = "", required = "", installed = ""] =
    /^resource plugin (\S+) is expected to have version >=(\S+), but has ([^;]*);/.exec(text) ?? [];
  if (name === "") return text;
  const command = shell`pulumi plugin install resource ${name} ${required}`;
  return (
    `The Pulumi provider ${name} is version ${installed || "unknown"}, but the program requires ${required} or later, so the preview may be wrong. ` +
    `Run ${command}, and remove pulumi-resource-${name} from PATH if it is there.`
  );
}

// Boilerplate that the provider puts before the reason for a failure. Our output already names the resource.
const prefixes: readonly RegExp[] = [
  /^(Preview|Update) failed: /,
  /^before hook "[^"]*" failed: /,
  /^(update|creat)\w* (of )?resource "?urn:\S+ failed because /,
  /^resource "?urn:\S+ was (not )?successfully (created|updated)\b[^:]*: /,
  /^the Kubernetes API server reported that [^:]*: /,
  /^\[Pod [^\]]*\]: (\[Error\] )?/,
  /^\[Error\] /,
];

// Messages that only state that something failed.
const uninformative: readonly RegExp[] = [
  /^Resource '[^']*' was created but failed to initialize$/,
  /^'[^']*' timed out waiting to be Ready$/,
  /^containers with (unready|incomplete) status: \[[^\]]*\]$/,
  /^\[BackoffLimitExceeded\]/,
];

// containerd repeats the image name three times.
const pullErrorPrefix =
  /(rpc error: code = \w+ desc = )?failed to pull and unpack image "[^"]*": (failed to resolve (reference|image): )?/g;
const resolveErrorPrefix = /failed to resolve reference "([^"]*)": (?=\1)/g;

// The provider suggests deleting unreachable resources from the state. If the credentials have only expired, that would
// orphan a running deployment, so replace the suggestion.
const deleteUnreachableHint =
  /failed to read resource state due to unreachable cluster\..*PULUMI_K8S_DELETE_.*/s;
const reconnectHint =
  "the cluster is unreachable. Check your credentials and network connection, then try again. The state is unchanged.";

const dockerUnreachable =
  "Pulumi's Docker provider can't reach Docker, which `image.build` needs even for a preview. Start Docker; with a Docker context (Colima, rootless Docker), also set DOCKER_HOST. Or use `image.reference`.";

/** Reduces a provider error to its distinct reasons, without boilerplate. */
export function simplifyError(text: string): string {
  const [heading = "", ...items] = text.split(/\n\s*\* /);
  const parts = /\d+ errors? occurred:$/.test(heading.trim()) ? items : [text];
  const stripped = [...new Set(parts.map(stripPrefixes))];
  const informative = stripped.filter(
    (part) => !uninformative.some((pattern) => pattern.test(part)),
  );
  const reasons = informative.length > 0 ? informative : stripped.slice(0, 1);
  return reasons
    .join("\n")
    .replace(pullErrorPrefix, "")
    .replace(resolveErrorPrefix, "")
    .replace(deleteUnreachableHint, reconnectHint)
    .replace(/^.*failed to connect to any docker daemon.*$/m, dockerUnreachable);
}

/** Simplifies a provider's status message. Returns "" if it adds nothing to the resource name and elapsed time. */
export function simplifyStatus(severity: string, message: string): string {
  // Hide debug messages. They are Kubernetes events, which Pulumi itself shows only with --debug.
  if (severity === "debug") return "";
  // The second line of a wait condition is its JSONPath expression.
  const text = stripPrefixes(message.replace(/^(.*)\n\{[$.].*/, "$1"));
  return /^(Waiting for Job|Found )/.test(text) ? "" : text;
}

function stripPrefixes(text: string): string {
  const part = text.trim();
  const prefix = prefixes.find((pattern) => pattern.test(part));
  return prefix === undefined ? part : stripPrefixes(part.replace(prefix, ""));
}
