import type { Release, Subject } from "../../cli/commands/twin/context";
import { findLogin } from "../../cli/lib/kubernetes/auth/kubeconfig";
import { Api } from "../../cli/lib/kubernetes/client";
import { type Json, type JsonObject, objectAt } from "../../cli/lib/util/json";
import type { FrontEnd } from "./frontEnd";
import { find, runJob } from "./kubectl";

/** What a twin of a front-end is made with; makes a backup for it. */
export async function twinParts(frontEnd: FrontEnd, running: Release, args: object) {
  const { name, namespace, image } = frontEnd;
  await runJob(namespace, "one-backup");
  const verification = await find<JsonObject>(["cronjob", "-n", namespace, "one-backup-verify"]);
  if (verification === undefined) throw new Error("there is no CronJob");
  const declared = { version: image.version, image: image.reference };
  const subject: Subject = {
    ...{ name, namespace, running, declared, verification },
    args: objectAt(JSON.parse(JSON.stringify(args)) as Json),
  };
  const api = await Api.open(findLogin({}, { folder: ".", env: process.env }));
  const user = { say: () => undefined, signal: new AbortController().signal };
  return { subject, verification, api, user };
}
