import type { Writable } from "node:stream";
import { addressOf, type Api } from "../../../lib/kubernetes/client";
import { Text } from "../../../lib/kubernetes/execStreams";
import { obstacleOf, problemOf, runs } from "../../../lib/kubernetes/podStatus";
import {
  type Json,
  type JsonObject,
  objectAt,
  objectsAt,
  textAt,
  valueAt,
} from "../../../lib/util/json";
import { awaitedPod } from "../clone/waitForPod";
import type { User } from "../interrupt";
import type { Reader } from "./readerPod";

/** A backup that a twin begins with. */
export interface Backup {
  /** Time of its content, ISO 8601 in UTC. */
  readonly time: string;
  /** OpenNebula in it. */
  readonly version: string;
  /** Seconds that it takes to fetch it from its repository. */
  readonly seconds: number;
}

/** The pod that reads the backup. */
export interface BackupSource {
  /** Writes the newest backup, as the role twin-receive takes it. */
  readonly send: (to: Writable) => Promise<Backup>;
  readonly close: () => Promise<void>;
}

export async function openSource(
  api: Api,
  user: User,
  { pod, secrets }: Reader,
): Promise<BackupSource> {
  const made = await api.create(pod);
  const close = (): Promise<void> => api.remove(addressOf(pod));
  try {
    // They are deleted with the pod, which waits for them.
    for (const secret of secrets) await api.apply(ownedBy(made, secret));
  } catch (error) {
    await close();
    throw error;
  }
  return { send: (to) => sentBackup(api, user, pod, to), close };
}

async function sentBackup(api: Api, user: User, reader: JsonObject, to: Writable): Promise<Backup> {
  const address = addressOf(reader);
  const container = textAt(objectsAt(reader, "spec", "containers")[0], "name") ?? "";
  await awaitedPod(user, async () => {
    const pod = (await api.find(address)) ?? {};
    if (runs(pod, container)) return pod;
    const problem = problemOf(pod);
    if (problem?.state !== "failed") return obstacleOf(problem);
    throw new Error(`The pod ${address.name} can't read the backup: ${problem.text}`);
  });
  const stderr = new Text();
  const command = ["/usr/local/bin/entrypoint", "twin-send"];
  const code = await api.run(address, container, command, { stdout: to, stderr });
  const lines = stderr.text.trim().split("\n");
  if (code !== 0) throw new Error(`The backup can't be read: ${problemIn(lines.at(-1) ?? "")}`);
  const result = lines.find((line) => line.startsWith("RESULT ")) ?? "RESULT {}";
  const found = JSON.parse(result.slice("RESULT ".length)) as Json;
  const [time = "", version = ""] = [textAt(found, "time"), textAt(found, "version")];
  return { time, version, seconds: Number(valueAt(found, "seconds") ?? 0) };
}

function ownedBy(pod: JsonObject, secret: JsonObject): JsonObject {
  const { apiVersion, kind, name } = addressOf(pod);
  const owner = { apiVersion, kind, name, uid: textAt(pod, "metadata", "uid") ?? "" };
  const metadata = { ...objectAt(secret, "metadata"), ownerReferences: [owner] };
  return { ...secret, metadata };
}

function problemIn(text: string): string {
  return text.includes("isn't a role of this image")
    ? "the stack's image is of an earlier release, which makes no copies; build one with this release."
    : text.replace(/^twin-send: /, "");
}
