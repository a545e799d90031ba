import { waitFor } from "../kubernetes";
import { compareVersions, getValue } from "../util";
import { formatViolation } from "../validation";
import { otherVersionToken } from "./imageVersion";
import { preflightExitCode } from "./podSpec";

export interface TerminatedState {
  readonly exitCode: number;
  readonly reason?: string;
  readonly message?: string;
}

interface ContainerStatus {
  readonly name: string;
  readonly state?: {
    readonly waiting?: { readonly message?: string };
    readonly terminated?: TerminatedState;
  };
  readonly restartCount?: number;
  readonly lastState?: { readonly terminated?: TerminatedState };
}

/** The fields of the preflight pod that the checks read. */
export interface PreflightPodState {
  readonly spec?: {
    readonly containers: readonly { readonly name: string; readonly image?: string }[];
  };
  readonly status?: {
    readonly phase?: string;
    readonly message?: string;
    readonly containerStatuses?: readonly ContainerStatus[];
    readonly initContainerStatuses?: readonly ContainerStatus[];
  };
}

// Errors that may clear when the kubelet retries. Older kubelets omit the cause from the back-off message.
const transientErrors = [
  "^Back-off pulling image [^ ]+$",
  "i/o timeout",
  "TLS handshake timeout",
  "deadline exceeded",
  "context canceled",
  "timed out waiting for the condition",
  "failed to reserve container name",
  "pull QPS exceeded",
  "connection reset",
  "unexpected EOF",
  "toomanyrequests",
  "Too Many Requests",
  "Internal Server Error",
  "Bad Gateway",
  "Service Unavailable",
  "Gateway Time-?out",
].join("|");

/** Returns true if a container's waiting message reports an error that retries won't fix. */
export function isPermanentStartError(message: string): boolean {
  return message !== "" && !new RegExp(transientErrors).test(message);
}

/**
 * Makes Pulumi wait until the pod has finished, a sidecar has crashed, or a container reports a permanent error. By default, Pulumi waits for success, and
 * a pod whose image can't be pulled never finishes.
 */
export const waitForOutcome = waitFor(
  "the preflight check's result",
  `$[?@.phase == "Succeeded" || @.phase == "Failed" || @.initContainerStatuses[?@.restartCount > 0] || @['containerStatuses','initContainerStatuses'][?@.state.waiting.message && !search(@.state.waiting.message, "${transientErrors}")]]`,
);

/** Returns an error message if the preflight has rejected an input, or one of its containers failed to run. */
export function findContainerFailure(
  { spec, status }: PreflightPodState,
  inputPaths: Readonly<Record<string, string>>,
  describeOtherVersion: (image: string) => string,
): string | undefined {
  for (const { name, image = "" } of spec?.containers ?? []) {
    const { waiting, terminated } = getContainerState({ status }, name);
    if (terminated?.exitCode === preflightExitCode) {
      const message = (terminated.message ?? "").trim();
      return `${message === otherVersionToken ? describeOtherVersion(image) : message} ${noPodStopped}`;
    }
    const reason =
      waiting?.message ??
      (terminated?.exitCode
        ? (terminated.message ?? `${terminated.reason ?? ""}, exit code ${terminated.exitCode}`)
        : undefined) ??
      // The pod was evicted or exceeded its deadline.
      (status?.phase === "Failed" && terminated === undefined ? status.message : undefined);
    if (reason === undefined) continue;
    const violation = `can't run in this cluster: ${reason.trim()}. ${noPodStopped}`;
    return formatViolation(inputPaths[name] ?? name, image, violation);
  }
  return undefined;
}

/** Returns an error message if a sidecar couldn't start, or exited while the preflight ran. */
export function findSidecarFailure({ status }: PreflightPodState): string | undefined {
  for (const [index, sidecar] of (status?.initContainerStatuses ?? []).entries()) {
    const { name, state, lastState, restartCount = 0 } = sidecar;
    // The kubelet stops each sidecar when the pod ends, and then drops `lastState`. Only a restart shows a crash.
    const crash = lastState?.terminated ?? (restartCount > 0 ? state?.terminated : undefined);
    const { exitCode, message = "" } = crash ?? {};
    const lastLine = message.trim().split("\n").at(-1) ?? "";
    const exit = `exited with code ${exitCode ?? ""}${lastLine && ": "}${lastLine}`;
    const reason = exitCode === undefined ? state?.waiting?.message : exit;
    if (reason === undefined) continue;
    const violation = `can't run in this cluster: ${reason.replace(/\.$/, "")}. ${noPodStopped}`;
    return formatViolation(`pod.sidecars[${index}]`, name, violation);
  }
  return undefined;
}

function getContainerState({ status }: PreflightPodState, container: string) {
  return status?.containerStatuses?.find(({ name }) => name === container)?.state ?? {};
}

/** Lists the warnings of the image's build verification, such as a missed patch, and those of the configuration check. */
export function listReportedWarnings(pod: PreflightPodState): string[] {
  const { message = "" } = getContainerState(pod, "front-end").terminated ?? {};
  return [...message.matchAll(/^(verify: )?WARNING: (.+)/gm)].map(([, build, text = ""]) =>
    build === undefined ? text : `image: ${text}`,
  );
}

/** Last sentence of every preflight error, which tells the user that the running front-end is unaffected. */
export const noPodStopped = "No running pod was stopped.";

const versionLabel = "app.kubernetes.io/version";

/** Returns an error message if the database needs an upgrade and the preflight pod couldn't download the migrators. */
export function findMigratorsFailure(
  pod: PreflightPodState,
  oldInputs: unknown,
  newInputs: unknown,
): string | undefined {
  const [from, to] = [oldInputs, newInputs].map((inputs) =>
    getValue(inputs, "spec", "template", "metadata", "labels", versionLabel),
  );
  if (typeof from !== "string" || typeof to !== "string") return undefined;
  const { terminated } = getContainerState(pod, "front-end");
  const reason = /^migrators (.+)$/m.exec(terminated?.message ?? "")?.[1];
  if (reason === undefined || compareVersions(from, to) >= 0) return undefined;
  return (
    `version: the published image doesn't include the database migrators from ${from} to ${to}, and the cluster can't reach ` +
    `OpenNebula's repository (${reason}). Allow egress to the repository, set \`packageLogin\` if it requires a login, or build a custom image with \`image.build\`. ${noPodStopped}`
  );
}
