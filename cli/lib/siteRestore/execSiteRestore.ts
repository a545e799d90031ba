import { PassThrough } from "node:stream";
import { CodedError } from "../../../components/util";
import { createEntrypointRunner } from "../frontend/execEntrypointCommand";
import type { FrontEndPod } from "../frontend/listFrontEndPods";
import type { KubeApi } from "../kubernetes/apiClient";
import type { JsonObject } from "../util/json";
import { isPlan, type SiteRestorePlan, type SiteRestoreRequest } from "./protocol";
import { deleteSiteRestoreJob } from "./runSiteRestoreJob";

/** Runs the `site-restore` entrypoint command. The request has credentials, so it is sent on stdin. */
function execSiteRestore(
  api: Pick<KubeApi, "run">,
  frontEnd: FrontEndPod,
  command: "plan" | "cleanup",
  request: SiteRestoreRequest,
): Promise<JsonObject> {
  const stdin = new PassThrough();
  stdin.write(`${JSON.stringify(request)}\n`);
  const run: KubeApi["run"] = (pod, container, args, streams) =>
    api.run(pod, container, args, { ...streams, stdin });
  return createEntrypointRunner({ run }, frontEnd)(["site-restore", command]);
}

/** Returns what a restore would do. Changes nothing. */
export async function planSiteRestore(
  api: Pick<KubeApi, "run">,
  frontEnd: FrontEndPod,
  request: SiteRestoreRequest,
): Promise<SiteRestorePlan> {
  const plan: unknown = await execSiteRestore(api, frontEnd, "plan", request);
  if (isPlan(plan)) return plan;
  throw new CodedError(
    "EntrypointFailed",
    `Front-end ${frontEnd.name} returned an invalid restore plan. Use the image of this release.`,
  );
}

/** Stops an isolated restore and deletes what it has created. Returns the numbers of VMs, images and networks. */
export async function cleanUpSiteRestore(
  api: Pick<KubeApi, "run" | "remove">,
  frontEnd: FrontEndPod,
  isolated: string,
): Promise<JsonObject> {
  await deleteSiteRestoreJob(api, frontEnd, isolated);
  return execSiteRestore(api, frontEnd, "cleanup", { isolated });
}
