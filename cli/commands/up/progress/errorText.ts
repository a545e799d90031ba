import { readableRow } from "./nativeOutput";

// What Pulumi's provider says around the reason of a failure. The line already has the resource.
const frames: readonly RegExp[] = [
  /^(Preview|Update) failed: /,
  /^before hook "[^"]*" failed: /,
  /^(update|creat)\w* (of )?resource "?urn:\S+ failed because /,
  /^resource "?urn:\S+ was (not )?successfully (created|updated)\b[^:]*: /,
  /^the Kubernetes API server reported that [^:]*: /,
  /^\[Pod [^\]]*\]: (\[Error\] )?/,
  /^\[Error\] /,
];

// What only says that there is a reason, beside the reason itself.
const idle: readonly RegExp[] = [
  /^Resource '[^']*' was created but failed to initialize$/,
  /^'[^']*' timed out waiting to be Ready$/,
  /^containers with (unready|incomplete) status: \[[^\]]*\]$/,
  /^\[BackoffLimitExceeded\]/,
];

// containerd names the image three times.
const nested =
  /(rpc error: code = \w+ desc = )?failed to pull and unpack image "[^"]*": (failed to resolve (reference|image): )?/g;
const unresolved = /failed to resolve reference "([^"]*)": (?=\1)/g;

// Who followed this after a login has expired would take a running cloud out of the state.
const forgetting =
  /failed to read resource state due to unreachable cluster\..*PULUMI_K8S_DELETE_.*/s;
const loggingIn =
  "the cluster can't be reached; log in, see that your network leads there, and run this again. The state stays as it is.";

const dockerUnreachable =
  "Pulumi's Docker provider can't reach Docker, which `image.build` needs even for a preview. Start Docker; with a Docker context (Colima, rootless Docker), also set DOCKER_HOST. Or use `image.reference`.";

/** The reason of a failure without what surrounds it: each part once, and only those that say something. */
export function readableReason(text: string): string {
  const [lead = "", ...items] = text.split(/\n\s*\* /);
  const parts = /\d+ errors? occurred:$/.test(lead.trim()) ? items : [text];
  const bare = [...new Set(parts.map(withoutFrames))];
  const telling = bare.filter((part) => !idle.some((one) => one.test(part)));
  const found = telling.length > 0 ? telling : bare.slice(0, 1);
  return found
    .join("\n")
    .replace(nested, "")
    .replace(unresolved, "")
    .replace(forgetting, loggingIn)
    .replace(/^.*failed to connect to any docker daemon.*$/m, dockerUnreachable);
}

/** What the provider says while it waits; "" if that says nothing beside the resource and the time. */
export function readableNote(severity: string, message: string): string {
  // The cluster's events, which Pulumi itself shows only where it is debugged.
  if (severity === "debug") return "";
  const text = withoutFrames(readableRow(message));
  return /^(Waiting for Job|Found \{)/.test(text) ? "" : text;
}

function withoutFrames(text: string): string {
  const part = text.trim();
  const frame = frames.find((one) => one.test(part));
  return frame === undefined ? part : withoutFrames(part.replace(frame, ""));
}
