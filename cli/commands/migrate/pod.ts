import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import {
  CodedError,
  libraryDirectory,
  packageRoot,
  poll,
  quoteLiteral,
} from "../../../components/util";
import { entrypoint } from "../../lib/frontend/entrypoint";
import { unknownCommandExitCode } from "../../lib/frontend/output";
import { BlockedPodTimer } from "../../lib/kubernetes/blockedPodTimer";
import type { KubeApi, ObjectRef } from "../../lib/kubernetes/client";
import type { Pod } from "../../lib/kubernetes/kinds";
import { isTerminating } from "../../lib/kubernetes/objects";
import { diagnosePod, getStartBlocker } from "../../lib/kubernetes/pods";
import type { Log } from "../../lib/kubernetes/streams";
import { UsageError } from "../../lib/util/errors";
import { type Program, sendScript } from "./program";

/** Returns the image's command `migration` in a container. */
export function openContainer(api: KubeApi, pod: ObjectRef, container: string): Program {
  return {
    place: `pod ${pod.name}`,
    run: (args, streams) => api.run(pod, container, [entrypoint, "migration", ...args], streams),
  };
}

/** Returns this release's command `migration` in a container of the front-end, whose image may be that of an earlier release. */
export function openFrontEnd(
  api: Pick<KubeApi, "run">,
  pod: ObjectRef,
  container: string,
): Program {
  const run: Program["run"] = async (command, streams) => {
    const code = await api.run(pod, container, command, streams);
    if (code !== unknownCommandExitCode) return code;
    const message = `Pod ${pod.name} runs an image of an earlier release, which can't migrate its data. Deploy an image of this release first.`;
    throw new UsageError("ImageTooOld", message);
  };
  return sendScript({ place: `pod ${pod.name}`, run }, "bash -c", buildOverlay());
}

/** Builds a script that runs this release's role `migration` and its own files with the rest of the image's library. */
function buildOverlay(): string {
  const library = join(packageRoot(), "docker/library");
  const files = [
    "roles/migration",
    "database/sqlite-copy.sh",
    ...readdirSync(join(library, "migration")).map((name) => `migration/${name}`),
  ];
  const write = (file: string): string =>
    `printf %s ${quoteLiteral(readFileSync(join(library, file), "utf8"))} >"$LIBRARY/${file}"`;
  return `set -e
image=${libraryDirectory}
[[ -e $image/roles/migration ]] || exit ${unknownCommandExitCode}
TMPDIR=$(mktemp -d -p /tmp)
trap 'rm -rf "$TMPDIR"' EXIT
export TMPDIR LIBRARY=$TMPDIR/library ROLE=migration HOME=/var/lib/one
cp -rs "$image" "$LIBRARY"
rm -f "$LIBRARY"/{${files.join(",")}}
${files.map(write).join("\n")}
bash "$LIBRARY/roles/migration" "$@"`;
}

/** Polls a pod until `check` returns a result. Throws if the pod has failed, or is missing or blocked for 5 minutes. */
export function waitForPod<T>(
  api: KubeApi,
  ref: ObjectRef<"Pod">,
  log: Log,
  check: (pod: Pod) => Promise<T | undefined> | T | undefined,
): Promise<T> {
  const timer = new BlockedPodTimer(
    (blocker) => {
      log(`Waiting for pod ${ref.name}: ${blocker}`);
    },
    { quietSeconds: 20 },
  );
  return poll(250, async () => {
    const pod = await api.find(ref);
    const isPresent = pod !== undefined && !isTerminating(pod);
    const result = isPresent ? await check(pod) : undefined;
    if (result !== undefined) return result;
    const problem = isPresent ? diagnosePod(pod) : undefined;
    const blocker = isPresent ? getStartBlocker(problem) : "it is missing, or still terminating";
    // A terminating pod may wait for running operations until the end of its grace period.
    const mayDrain = Date.parse(pod?.metadata?.deletionTimestamp ?? "") > Date.now();
    if (problem?.state !== "failed" && !timer.hasExpired(mayDrain ? undefined : blocker)) {
      return undefined;
    }
    const message = `Pod ${ref.name} in namespace ${ref.namespace ?? ""} doesn't start: ${blocker ?? problem?.text ?? ""}`;
    throw new CodedError("MigrationFailed", message);
  });
}
