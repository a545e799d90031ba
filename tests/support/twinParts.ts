import type { ImageRelease, UpgradeTarget } from "../../cli/commands/twin/upgradeTargets";
import { KubeApi } from "../../cli/lib/kubernetes/client";
import { type Json, type JsonObject, getObject } from "../../cli/lib/util/json";
import { resolveKubeContext } from "../../components/kubeClient/kubeconfig";
import type { FrontEnd } from "./frontEnd";
import { find, runJob } from "./kubectl";

/** What a twin of a front-end is made with; makes a backup for it. */
export async function twinParts(frontEnd: FrontEnd, running: ImageRelease, args: object) {
  const { name, namespace, image } = frontEnd;
  await runJob(namespace, "one-backup");
  const verification = await find<JsonObject>(["cronjob", "-n", namespace, "one-backup-verify"]);
  if (verification === undefined) throw new Error("there is no CronJob");
  const declared = { version: image.version, image: image.reference };
  const subject: UpgradeTarget = {
    name,
    namespace,
    running,
    declared,
    verification,
    args: getObject(JSON.parse(JSON.stringify(args)) as Json),
  };
  const api = await KubeApi.open(resolveKubeContext({}, { cwd: ".", env: process.env }));
  const user = { log: () => undefined, signal: new AbortController().signal };
  return { subject, verification, api, user };
}
