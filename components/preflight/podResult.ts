import { errorMessage, valueAt } from "../validation";
import type { Terminated, TestPodState } from "./containerState";
import { interfaceOf, unknownArguments } from "./imageApiVersion";
import { missingCode } from "./requiredObjects";

// Problems that may be over when the kubelet tries again. Older kubelets don't repeat the cause.
const passing = [
  "^Back-off pulling image [^ ]+$",
  "i/o timeout",
  "TLS handshake timeout",
  "deadline exceeded",
  "connection reset",
  "unexpected EOF",
  "toomanyrequests",
  "Too Many Requests",
  "Internal Server Error",
  "Bad Gateway",
  "Service Unavailable",
  "Gateway Time-?out",
].join("|");

/** True if a container that waits with this message won't start by itself. */
export function isFinal(message: string): boolean {
  return message !== "" && !new RegExp(passing).test(message);
}

/**
 * Makes Pulumi wait until the pod has ended, or reports why it can't begin. Without this, Pulumi would wait for a
 * success, and a pod whose image can't be pulled never ends.
 */
export const waitForOutcome = {
  "pulumi.com/waitFor": `jsonpath={$[?@.phase == "Succeeded" || @.phase == "Failed" || @.containerStatuses[?@.state.waiting.message && !search(@.state.waiting.message, "${passing}")]]}`,
};

/** The sentence for an object that needs one of these images, if its container didn't run. */
export function violationFor(
  images: readonly unknown[],
  { spec, status }: TestPodState,
  argumentsOf: Readonly<Record<string, string>>,
): string | undefined {
  for (const { name, image } of spec?.containers ?? []) {
    const found = status?.containerStatuses?.find((container) => container.name === name);
    const { waiting, terminated } = found?.state ?? {};
    if (!images.includes(image)) continue;
    if (terminated?.exitCode === missingCode) {
      return `${(terminated.message ?? "").trim()} ${unharmed}`;
    }
    const reason =
      waiting?.message ??
      (terminated?.exitCode ? endOf(terminated) : undefined) ??
      // The pod was evicted, or took too long.
      (status?.phase === "Failed" && terminated === undefined ? status.message : undefined);
    if (reason === undefined) continue;
    const violation = `can't run in this cluster: ${reason.trim()}. ${unharmed}`;
    return errorMessage(argumentsOf[name] ?? name, image, violation);
  }
  return undefined;
}

/** The sentence for an object that needs this image, if the image is too old for what is declared. */
export function ageViolation(
  images: readonly unknown[],
  { spec, status }: TestPodState,
  args: object,
): string | undefined {
  const name = "front-end";
  const image = spec?.containers.find((container) => container.name === name)?.image;
  const found = status?.containerStatuses?.find((container) => container.name === name);
  const number = interfaceOf(found?.state?.terminated);
  if (image === undefined || number === undefined || !images.includes(image)) return undefined;
  return ageSentence(image, unknownArguments(number, args));
}

/** The sentence about an image that would ignore these arguments; undefined if there are none. */
export function ageSentence(image: string, unknown: readonly string[]): string | undefined {
  if (unknown.length === 0) return undefined;
  const violation = `is of an earlier release, and would ignore ${unknown.join(" and ")}; build an image from the folder docker of this release, or leave ${unknown.length === 1 ? "this argument" : "these arguments"} out. ${unharmed}`;
  return errorMessage("image.reference", image, violation);
}

/** The end of each sentence. */
export const unharmed = "Nothing that runs was stopped.";

function endOf({ message, reason = "", exitCode }: Terminated): string {
  return message ?? `${reason}, exit code ${exitCode}`;
}

/** The images that the pods of an object need. */
export function imagesIn(inputs: unknown): unknown[] {
  const spec = valueAt(inputs, ["spec"]);
  const pods = [spec, valueAt(spec, ["jobTemplate", "spec"])].map((maker) =>
    valueAt(maker, ["template", "spec"]),
  );
  return pods.flatMap((pod) =>
    ["initContainers", "containers"].flatMap((kind) => {
      const containers = valueAt(pod, [kind]);
      return Array.isArray(containers) ? containers.map((one) => valueAt(one, ["image"])) : [];
    }),
  );
}
