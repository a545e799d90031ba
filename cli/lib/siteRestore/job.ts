import { createHash } from "node:crypto";
import { setTimeout } from "node:timers/promises";
import * as v from "valibot";
import { CodedError, shell } from "../../../components/util";
import { runEntrypointWithInput } from "../frontend/entrypoint";
import { getJobStatus, pollJob } from "../frontend/jobs";
import { parseFailureReason } from "../frontend/output";
import type { FrontEndPod } from "../frontend/replicas";
import { type KubeApi, type ObjectRef, toObjectRef } from "../kubernetes/client";
import type { Container, Job, Pod, PodSpec, Secret, StatefulSet } from "../kubernetes/kinds";
import {
  buildOwnerReference,
  getObjectKey,
  getReplicas,
  sortNewestFirst,
} from "../kubernetes/objects";
import { diagnosePod, getStartBlocker } from "../kubernetes/pods";
import { UsageError } from "../util/errors";
import { pick } from "../util/json";
import { assertShape, checkShape, recordOf } from "../util/shape";
import {
  parseLogLine,
  planShape,
  type ProgressEvent,
  type SiteRestorePlan,
  type SiteRestoreRequest,
  type SiteRestoreResult,
} from "./protocol";

type Pause = () => Promise<unknown>;
type Listener = (event: ProgressEvent) => void;

const maxJobNameLength = 63;

/** Returns the Job of a front-end's site restore. Its name is fixed, so that two restores can't run at once. */
export function getSiteRestoreJobRef(frontEnd: FrontEndPod, isolated?: string): ObjectRef {
  const full = [frontEnd.name, "site-restore", isolated].filter(Boolean).join("-");
  const hash = createHash("sha256").update(full).digest("hex").slice(0, 8);
  const name = full.length > maxJobNameLength ? `${full.slice(0, 55)}${hash}` : full;
  return { apiVersion: "batch/v1", kind: "Job", name, namespace: frontEnd.namespace };
}

const toSecretRef = (job: ObjectRef): ObjectRef => ({ ...job, apiVersion: "v1", kind: "Secret" });

/** Returns true if a restore is in progress. A Job without its Secret was left by a CLI that was killed. */
export async function isSiteRestoreRunning(
  api: Pick<KubeApi, "find">,
  ref: ObjectRef,
): Promise<boolean> {
  const job = await api.find({ ...ref, kind: "Job" });
  if (job === undefined || getJobStatus(job).state !== "running") return false;
  return (await api.find(toSecretRef(ref))) !== undefined;
}

async function deleteSiteRestoreJob(
  api: Pick<KubeApi, "remove">,
  frontEnd: FrontEndPod,
  isolated?: string,
): Promise<void> {
  const ref = getSiteRestoreJobRef(frontEnd, isolated);
  await api.remove(ref, "Background");
  await api.remove(toSecretRef(ref));
}

/** Starts a restore as a Job, which outlives this process, and follows the Job until it finishes. */
export async function runSiteRestore(
  api: KubeApi,
  frontEnd: FrontEndPod,
  request: SiteRestoreRequest,
  onEvent: Listener,
  pause?: Pause,
): Promise<SiteRestoreResult> {
  const { name, namespace } = frontEnd;
  const ref = getSiteRestoreJobRef(frontEnd, request.isolated);
  if (await isSiteRestoreRunning(api, ref)) {
    throw new UsageError(
      "SiteRestoreRunning",
      `Job ${ref.name} is already restoring VMs. Run the command again to follow its progress.`,
    );
  }
  await deleteSiteRestoreJob(api, frontEnd, request.isolated);
  const statefulSet = await api.find({
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    name,
    namespace,
  });
  if (statefulSet === undefined) {
    throw new UsageError("NoFrontEnd", `Front-end ${name} isn't deployed. Run up first.`);
  }
  const job = await api.create(buildSiteRestoreJob(ref, statefulSet));
  await api.create(buildRequestSecret(job, request));
  return followSiteRestore(api, ref, onEvent, pause);
}

/** Reports the Job's progress, and returns its result. */
export function followSiteRestore(
  api: KubeApi,
  ref: ObjectRef,
  onEvent: Listener,
  pause: Pause = () => setTimeout(2000),
): Promise<SiteRestoreResult> {
  const log = new JobLogReader(api, onEvent);
  const readResult = async (job: Job | undefined) => {
    if (job === undefined) {
      const message = `Job ${ref.name} was deleted, which stops the restore. Run the command again to resume.`;
      throw new CodedError("SiteRestoreFailed", message);
    }
    await log.read(job);
    const { state, reason = "its log has no result" } = getJobStatus(job);
    if (state === "running") return undefined;
    // The Job's log stays for a week, but the repository's credentials are no longer needed.
    await api.remove(toSecretRef(ref));
    if (log.result !== undefined) return log.result;
    const command = shell`kubectl -n ${ref.namespace ?? "default"} logs job/${ref.name}`;
    throw new CodedError(
      "SiteRestoreFailed",
      `The restore failed: ${parseFailureReason(log.lastMessage ?? reason, "site-restore-job")}\nSee ${command}. Run the restore again to resume.`,
    );
  };
  return pollJob(api, ref, readResult, pause);
}

/** Reads the new lines in the log of a Job's newest pod. */
class JobLogReader {
  result: SiteRestoreResult | undefined;
  lastMessage: string | undefined;
  private readonly seen = new Set<string>();

  constructor(
    private readonly api: KubeApi,
    private readonly onEvent: Listener,
  ) {}

  async read(job: Job): Promise<void> {
    const uid = job.metadata?.uid;
    const pods = await this.api.list("v1", "Pod", toObjectRef(job).namespace);
    const isOwned = (pod: Pod) => pod.metadata?.ownerReferences?.some((owner) => owner.uid === uid);
    const [pod] = sortNewestFirst(pods.filter(isOwned));
    if (pod === undefined) return;
    const blocker = getStartBlocker(diagnosePod(pod));
    if (blocker !== undefined) this.handleLine(` The Job's pod is waiting: ${blocker}`);
    // The timestamps make each line unique, also after the kubelet has rotated the log.
    const text = await this.api.log(toObjectRef(pod), { timestamps: true });
    for (const line of text.split("\n").slice(0, -1)) this.handleLine(line);
  }

  private handleLine(line: string): void {
    if (this.seen.has(line)) return;
    this.seen.add(line);
    const event = parseLogLine(line.slice(line.indexOf(" ") + 1));
    if (event.event === "result") {
      this.result = event;
      return;
    }
    if (event.event === "log") this.lastMessage = event.message;
    this.onEvent(event);
  }
}

const secondsPerWeek = 7 * 24 * 3600;

/** The mount paths of the front-end's volumes with the SSH keys, by volume name. */
const sshVolumes: Readonly<Record<string, string>> = {
  credentials: "/etc/opennebula/credentials",
  "host-key": "/etc/opennebula/hostkey",
};

/** Builds the Job that runs a site restore over SSH, with the image and the pod settings of the front-end. */
function buildSiteRestoreJob({ name, namespace }: ObjectRef, statefulSet: StatefulSet) {
  const template = statefulSet.spec?.template;
  const pod = template?.spec ?? {};
  // The component label keeps the Services from selecting the Job's pod. Istio's sidecar would keep the Job running.
  const labels = {
    ...template?.metadata?.labels,
    "app.kubernetes.io/component": "site-restore",
    "sidecar.istio.io/inject": "false",
  };
  const { sysctls: _sysctls, ...securityContext } = pod.securityContext ?? {};
  const podSpec: PodSpec = {
    ...pick(pod, ["imagePullSecrets", "nodeSelector", "tolerations", "priorityClassName"]),
    affinity: pick(pod.affinity, ["nodeAffinity"]),
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    restartPolicy: "Never",
    // The container only holds an SSH connection, and the restore stops when that connection closes.
    terminationGracePeriodSeconds: 1,
    securityContext,
    containers: [buildContainer(statefulSet)],
    volumes: [
      ...(pod.volumes ?? []).filter((volume) => volume.name in sshVolumes),
      { name: "request", secret: { secretName: name, defaultMode: 0o440 } },
      { name: "tmp", emptyDir: { medium: "Memory" } },
    ],
  };
  const job: Job = {
    apiVersion: "batch/v1",
    kind: "Job",
    metadata: {
      name,
      namespace: namespace ?? "default",
      labels,
      ownerReferences: [buildOwnerReference(statefulSet, "apps/v1", "StatefulSet")],
    },
    spec: {
      backoffLimit: 20,
      // Exit code 1 is an error that would recur. After any other failure, a new pod resumes the restore.
      podFailurePolicy: {
        rules: [{ action: "FailJob", onExitCodes: { operator: "In", values: [1] } }],
      },
      ttlSecondsAfterFinished: secondsPerWeek,
      template: { metadata: { labels }, spec: podSpec },
    },
  };
  return job;
}

function buildContainer(statefulSet: StatefulSet): Container {
  const { containers = [], initContainers = [] } = statefulSet.spec?.template?.spec ?? {};
  const sshd = [...containers, ...initContainers].find(({ name }) => name === "sshd");
  const mounts = { ...sshVolumes, request: "/etc/opennebula/site-restore", tmp: "/tmp" };
  return {
    ...pick(sshd, ["image", "imagePullPolicy", "securityContext"]),
    name: "site-restore",
    args: ["site-restore-job"],
    env: [
      { name: "OPENNEBULA_FRONT_END", value: getSshHost(statefulSet) },
      { name: "OPENNEBULA_WAIT_SECONDS", value: "3600" },
    ],
    resources: {
      requests: { cpu: "10m", memory: "32Mi" },
      limits: { cpu: "500m", memory: "128Mi" },
    },
    volumeMounts: Object.entries(mounts).map(([name, mountPath]) => ({ name, mountPath })),
  };
}

/** Returns the DNS name of the only pod, or of the Service that selects the leader. */
function getSshHost(statefulSet: StatefulSet): string {
  const { name, namespace } = getObjectKey(statefulSet);
  const isSingle = getReplicas(statefulSet) < 2;
  const headless = statefulSet.spec?.serviceName || name;
  return `${isSingle ? `${name}-0.${headless}` : name}.${namespace}.svc`;
}

/** Builds the Secret with the request. The Job owns the Secret, so that Kubernetes deletes both together. */
function buildRequestSecret(job: Job, request: SiteRestoreRequest): Secret {
  return {
    apiVersion: "v1",
    kind: "Secret",
    metadata: {
      ...getObjectKey(job),
      labels: job.metadata?.labels ?? {},
      ownerReferences: [buildOwnerReference(job, "batch/v1", "Job")],
    },
    data: { "request.json": Buffer.from(JSON.stringify(request)).toString("base64") },
  };
}

/** Returns what a restore would do. Changes nothing. */
export async function planSiteRestore(
  api: Pick<KubeApi, "run">,
  frontEnd: FrontEndPod,
  request: SiteRestoreRequest,
): Promise<SiteRestorePlan> {
  const plan: unknown = await runEntrypointWithInput(
    api,
    frontEnd,
    ["site-restore", "plan"],
    request,
  );
  assertShape(planShape, plan, `the restore plan of front-end ${frontEnd.name}`);
  return plan;
}

/** Stops an isolated restore and deletes what it has created. Returns the numbers of VMs, images and networks. */
export async function cleanUpSiteRestore(
  api: Pick<KubeApi, "run" | "remove">,
  frontEnd: FrontEndPod,
  isolated: string,
): Promise<Record<string, number>> {
  await deleteSiteRestoreJob(api, frontEnd, isolated);
  const counts = await runEntrypointWithInput(api, frontEnd, ["site-restore", "cleanup"], {
    isolated,
  });
  return checkShape(recordOf(v.number()), counts, "the result of `site-restore cleanup`");
}
