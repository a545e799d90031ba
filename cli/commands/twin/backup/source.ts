import type { Writable } from "node:stream";
import { CodedError } from "../../../../components/util";
import { entrypoint } from "../../../lib/frontend/execRole";
import {
  parseFailureReason,
  parseResultLine,
  unknownCommandExitCode,
} from "../../../lib/frontend/imageOutput";
import { addressOf, type Api } from "../../../lib/kubernetes/client";
import { Text } from "../../../lib/kubernetes/execStreams";
import { obstacleOf, problemOf, runs } from "../../../lib/kubernetes/podStatus";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../lib/util/json";
import { awaitedPod } from "../clone/waitForPod";
import type { User } from "../interrupt";
import type { Reader } from "./readerPod";

/** The backup from which a clone is restored. */
export interface Backup {
  /** Time of the backup (ISO 8601, UTC). */
  readonly time: string;
  /** OpenNebula version in the backup. */
  readonly version: string;
  /** Time it took to fetch the backup from its repository. */
  readonly seconds: number;
}

/** A running pod that streams the backup. */
export interface BackupSource {
  /** Streams the newest backup in the format that the `twin-receive` entrypoint command expects. */
  readonly send: (output: Writable) => Promise<Backup>;
  readonly close: () => Promise<void>;
}

export async function openSource(
  api: Api,
  session: User,
  { pod, secrets }: Reader,
): Promise<BackupSource> {
  const created = await api.create(pod);
  const close = (): Promise<void> => api.remove(addressOf(pod));
  try {
    // The pod owns its Secrets so that they are garbage-collected with it. It doesn't start until they exist.
    for (const secret of secrets) await api.apply(withOwner(created, secret));
  } catch (error) {
    await close();
    throw error;
  }
  return { send: (output) => sendBackup(api, session, pod, output), close };
}

async function sendBackup(
  api: Api,
  session: User,
  reader: JsonObject,
  output: Writable,
): Promise<Backup> {
  const ref = addressOf(reader);
  const container = textAt(objectsAt(reader, "spec", "containers")[0], "name") ?? "";
  await awaitedPod(session, async () => {
    const pod = (await api.find(ref)) ?? {};
    if (runs(pod, container)) return pod;
    const problem = problemOf(pod);
    if (problem?.state !== "failed") return obstacleOf(problem);
    throw new CodedError("BackupUnreadable", `The reader pod ${ref.name} failed: ${problem.text}`);
  });
  const stderr = new Text();
  const code = await api.run(ref, container, [entrypoint, "twin-send"], { stdout: output, stderr });
  if (code === unknownCommandExitCode) {
    throw new CodedError(
      "ImageTooOld",
      "The backup can't be read: the stack's image is from an earlier release that doesn't support clones. Build an image with this release.",
    );
  }
  if (code !== 0) {
    const reason = parseFailureReason(stderr.text, "twin-send");
    throw new CodedError("BackupUnreadable", `The backup can't be read: ${reason}`);
  }
  const result = parseResultLine(stderr.text);
  const [time = "", version = ""] = [textAt(result, "time"), textAt(result, "version")];
  return { time, version, seconds: Number(result["seconds"] ?? 0) };
}

function withOwner(pod: JsonObject, secret: JsonObject): JsonObject {
  const { apiVersion, kind, name } = addressOf(pod);
  const owner = { apiVersion, kind, name, uid: textAt(pod, "metadata", "uid") ?? "" };
  const metadata = { ...objectAt(secret, "metadata"), ownerReferences: [owner] };
  return { ...secret, metadata };
}
