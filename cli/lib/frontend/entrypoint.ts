import { PassThrough } from "node:stream";
import { CodedError } from "../../../components/util";
import { commandName } from "../args/parser";
import type { KubeApi } from "../kubernetes/client";
import { type Log, TextSink } from "../kubernetes/streams";
import { UsageError } from "../util/errors";
import type { JsonObject } from "../util/json";
import { parseFailureReason, parseJsonResult, unknownCommandExitCode } from "./output";
import type { FrontEndPod } from "./replicas";

/** Path of the image's entrypoint, which takes a command as its first argument. */
export const entrypoint = "/usr/local/bin/entrypoint";

/** Runs an entrypoint command and returns its JSON result. `onOutput` receives stderr while the command runs. */
export type EntrypointRunner = (args: readonly string[], onOutput?: Log) => Promise<JsonObject>;

export function createEntrypointRunner(
  api: Pick<KubeApi, "run">,
  frontEnd: Pick<FrontEndPod, "name" | "pod">,
): EntrypointRunner {
  const { name, pod } = frontEnd;
  return async (args, onOutput) => {
    const [stdout, stderr] = [new TextSink(), new TextSink(onOutput)];
    // Use the sshd container, as backups do, so that the command doesn't count against oned's memory limit.
    const code = await api.run(pod, "sshd", [entrypoint, ...args], { stdout, stderr });
    const result = parseJsonResult(stdout.text);
    if (result !== undefined) return result;
    if (code === unknownCommandExitCode) {
      throw new UsageError(
        "ImageTooOld",
        `Front-end ${name} runs the image of another version of this package, which lacks this command. Run ${commandName} up first.`,
      );
    }
    const [command = ""] = args;
    const reason = parseFailureReason(stderr.text, command);
    throw new CodedError("EntrypointFailed", `${command} failed on front-end ${name}: ${reason}`);
  };
}

/** Runs an entrypoint command that reads one line of JSON from stdin, which keeps credentials off the command line. */
export function runEntrypointWithInput(
  api: Pick<KubeApi, "run">,
  frontEnd: Pick<FrontEndPod, "name" | "pod">,
  args: readonly string[],
  input: object,
  onOutput?: Log,
): Promise<JsonObject> {
  const stdin = new PassThrough();
  stdin.write(`${JSON.stringify(input)}\n`);
  const run: KubeApi["run"] = (pod, container, command, streams) =>
    api.run(pod, container, command, { ...streams, stdin });
  return createEntrypointRunner({ run }, frontEnd)(args, onOutput);
}
