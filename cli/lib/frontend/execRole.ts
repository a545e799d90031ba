import { commandName } from "../args/parse";
import type { Api } from "../kubernetes/client";
import { Text } from "../kubernetes/execStreams";
import { Failure } from "../util/errors";
import { isObject, type JsonObject } from "../util/json";
import type { FrontEndPod } from "./pods";

/** Answers to a role's words with its JSON. */
export type Ask = (words: readonly string[], hear?: (text: string) => void) => Promise<JsonObject>;

/** Asks the front-end in its pod. `hear` gets what the role says meanwhile. */
export function askIn(
  api: Pick<Api, "run">,
  { name, pod }: Pick<FrontEndPod, "name" | "pod">,
): Ask {
  return async (words, hear) => {
    const [stdout, stderr] = [new Text(), new Text(hear)];
    const command = ["/usr/local/bin/entrypoint", ...words];
    // In the container where backups work too: oned needs the memory of its own.
    await api.run(pod, "sshd", command, { stdout, stderr });
    const answer = objectIn(stdout.text);
    if (answer !== undefined) return answer;
    const errors = stderr.text.trim();
    if (errors.includes("isn't a role of this image")) {
      throw new Failure(
        `${name} runs an image of an earlier release, which can't do this; build one with this release, or leave out image.reference, and run ${commandName} up.`,
      );
    }
    const reason = errors.split("\n").at(-1) ?? "";
    throw new Error(`${name} couldn't be checked: ${reason.replace(/^(failed|\w+): /, "")}`);
  };
}

/** The object in the last line that has one. */
function objectIn(text: string): JsonObject | undefined {
  const line = text
    .trim()
    .split("\n")
    .filter((one) => one.startsWith("{"))
    .at(-1);
  try {
    const found: unknown = JSON.parse(line ?? "");
    return isObject(found) ? found : undefined;
  } catch {
    return undefined;
  }
}
