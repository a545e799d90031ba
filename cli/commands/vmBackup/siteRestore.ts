import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import type { S3Bucket, SftpFolder } from "../../../components/repository";
import { shell } from "../../../components/util";
import type { FrontEndPod } from "../../lib/frontend/replicas";
import type { KubeApi } from "../../lib/kubernetes/client";
import type { CommandResult } from "../../lib/pulumi/commandContext";
import { formatPlan, formatProgress, formatResult, isPending } from "../../lib/siteRestore/format";
import {
  cleanUpSiteRestore,
  followSiteRestore,
  getSiteRestoreJobRef,
  isSiteRestoreRunning,
  planSiteRestore,
  runSiteRestore,
} from "../../lib/siteRestore/job";
import type {
  ProgressEvent,
  SiteRestorePlan,
  SiteRestoreRequest,
  SiteRestoreResult,
} from "../../lib/siteRestore/protocol";
import { readCopySource, readRestoreSource } from "../../lib/siteRestore/sources";
import { type Prompter, requireConfirmation } from "../../lib/terminal/prompt";
import { getErrorMessage, UsageError } from "../../lib/util/errors";
import { formatJson, isObject, type JsonObject } from "../../lib/util/json";
import { getPlainString, type SerializedFields } from "../../lib/util/serialized";
import { load, YAMLException } from "../../lib/yaml/jsYaml";
import type { SiteRestoreLine } from "./siteRestoreOptions";

export interface SiteRestoreContext {
  readonly api: KubeApi;
  readonly frontEnd: FrontEndPod;
  readonly prompter: Prompter;
  readonly cwd: string;
  /** Prints a line of progress to stderr. */
  readonly log: (text: string) => void;
  readonly pause?: () => Promise<unknown>;
}

/** Runs `vm-backup restore --all`: shows the plan, asks for confirmation, and follows the restore's Job. */
export async function restoreAllVms(
  line: SiteRestoreLine,
  options: SiteRestoreRequest,
  context: SiteRestoreContext,
): Promise<CommandResult> {
  const { api, frontEnd, prompter, log, pause } = context;
  if (line.cleanup) return cleanUp(line, context);
  const job = getSiteRestoreJobRef(frontEnd, line.isolated);
  const cancel = shell`kubectl -n ${frontEnd.namespace} delete job ${job.name}`;
  const onEvent = (event: ProgressEvent) => {
    log(formatProgress(event));
  };
  if (!line["dry-run"] && (await isSiteRestoreRunning(api, job))) {
    log(`Following the restore in progress, with its original options. To stop it: ${cancel}`);
    return toCommandResult(line, null, await followSiteRestore(api, job, onEvent, pause));
  }
  const request = { ...options, ...(await readSource(line, context)) };
  log(`Planning the restore in front-end ${frontEnd.name}.`);
  const plan = await planSiteRestore(api, frontEnd, request);
  if (!line.json) prompter.log(formatPlan(plan));
  const hasWork = plan.vms.some((vm) => isPending(vm) || vm.action === "none");
  if (line["dry-run"] || !hasWork) {
    const isBlocked = plan.vms.some(({ action }) => action === "blocked");
    const code = isBlocked || !plan.ok || !hasWork ? 1 : 0;
    return { text: line.json ? formatJson({ plan }) : "", code };
  }
  await confirmPlan(line, prompter);
  log(`The restore runs as a Job and continues if you close this terminal. To stop it: ${cancel}`);
  const confirmed = {
    ...request,
    confirmedVms: plan.vms.map(({ id }) => id),
    confirmedLostHosts: plan.lostHosts,
    startedAt: new Date().toISOString(),
  };
  return toCommandResult(
    line,
    plan,
    await runSiteRestore(api, frontEnd, confirmed, onEvent, pause),
  );
}

function toCommandResult(
  { json }: SiteRestoreLine,
  plan: SiteRestorePlan | null,
  result: SiteRestoreResult,
): CommandResult {
  return {
    text: json ? formatJson({ plan, result }) : formatResult(result),
    code: result.ok ? 0 : 1,
  };
}

async function confirmPlan(line: SiteRestoreLine, prompter: Prompter): Promise<void> {
  if (!line["site-lost"] && line.isolated === undefined) {
    throw new UsageError(
      "SiteNotDeclaredLost",
      "The VMs may still be running at the first site. Make sure that its hosts are off and stay off, then add --site-lost. For a drill, use --isolated NAME.",
    );
  }
  const hint = "--all needs a terminal. Add --yes to restore without a prompt.";
  await requireConfirmation("Restore these VMs?", hint, { ...line, ...prompter });
}

async function cleanUp(
  { isolated = "", json }: SiteRestoreLine,
  { api, frontEnd }: SiteRestoreContext,
): Promise<CommandResult> {
  const deleted = await cleanUpSiteRestore(api, frontEnd, isolated);
  const counts = Object.entries(deleted).map(([kind, count]) => `${kind}: ${count}`);
  const summary = `Deleted the isolated restore ${isolated} (${counts.join(", ")}).\n`;
  return { text: json ? formatJson(deleted) : summary, code: 0 };
}

/** Returns the secondary repository that the options select. The result has no `source` for the primary repository. */
export async function readSource(
  line: SiteRestoreLine,
  { api, frontEnd, cwd }: { api: KubeApi; frontEnd: FrontEndPod; cwd: string },
): Promise<Pick<SiteRestoreRequest, "source" | "asOf">> {
  if (line["from-copy"]) return { source: await readCopySource(api, frontEnd) };
  if (line["from-file"] !== undefined) {
    return { source: readSourceFile(resolve(cwd, line["from-file"])) };
  }
  if (!line["from-restore"]) return {};
  const { source, asOf } = await readRestoreSource(api, frontEnd, line.prefix);
  return { source, asOf: line["as-of"] ?? asOf };
}

/** Reads a YAML or JSON file with `password`, and `s3` or `sftp` as in the first site's `vmBackup.copy`. */
function readSourceFile(path: string): JsonObject {
  const fail = (reason: string) => new UsageError("InvalidOption", `--from-file ${path} ${reason}`);
  let settings: unknown;
  try {
    settings = load(readFileSync(path, "utf8"));
  } catch (error) {
    // The message of a YAML error quotes the file, which has credentials.
    throw fail(
      `can't be read: ${error instanceof YAMLException ? error.reason : getErrorMessage(error)}.`,
    );
  }
  const { s3, sftp, password } = isObject(settings) ? settings : {};
  const repository = s3 === undefined ? sftp : s3;
  if (typeof password !== "string" || !isObject(repository)) {
    throw fail("needs `password`, and `s3` or `sftp` as in vmBackup.copy.");
  }
  return {
    copy: s3 === undefined ? locateSftpCopies(repository) : locateS3Copies(repository),
    password,
  };
}

function locateS3Copies(s3: SerializedFields<S3Bucket>) {
  return { s3: { ...s3, prefix: appendVmDirectory(getPlainString(s3.prefix)) } };
}

function locateSftpCopies(sftp: SerializedFields<SftpFolder>) {
  return { sftp: { ...sftp, path: appendVmDirectory(getPlainString(sftp.path)) } };
}

function appendVmDirectory(path: string | undefined): string {
  return path === undefined ? "machines" : `${path}/machines`;
}
