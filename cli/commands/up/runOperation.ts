import { volumeRecordName } from "../../../components/updateGuards";
import { shell } from "../../../components/util";
import { meetCluster } from "../../lib/adopt/adopt";
import { checkNewStack, checkStackFile } from "../../lib/evaluate/config/stackConfig";
import { absoluteKubeconfig } from "../../lib/kubernetes/auth/kubeconfig";
import type { Place } from "../../lib/pulumi/cli/runner";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import type { Cluster } from "../../lib/pulumi/openStack";
import { selectedStack } from "../../lib/pulumi/selectedStack";
import { type Backend, findBackend } from "../../lib/pulumi/state/backend";
import { readState } from "../../lib/pulumi/state/checkpoint";
import {
  loginAdvice,
  makeLocalState,
  missingPassphrase,
} from "../../lib/pulumi/state/localBackend";
import { locksAt, lockText } from "../../lib/pulumi/state/lock";
import { inTime } from "../../lib/util/async";
import { UsageError } from "../../lib/util/errors";
import type { JsonObject } from "../../lib/util/json";
import { readProject } from "../../lib/yaml/projectFile";
import { deploy, foresee } from "./deploy";
import { Declared } from "./desiredState";
import { unwantedLoss } from "./destroy/retentionGuard";
import { leaveHypervisors, stayOnHypervisors } from "./destroy/stopMonitoring";
import { affectedBy } from "./destroy/targets";
import { creates, type Request } from "./options";
import { standstills } from "./plan/unreadyFrontEnds";
import { renewPassphrase } from "./stack/resetPassphrase";
import { targetOf } from "./stack/resolveTarget";
import { passingStack } from "./stack/temporaryStack";
import { renewLogin } from "./stack/updateKubeconfig";

/** Runs `up`, `preview`, `refresh` or `destroy`, after printing the target stack and cluster. */
export async function operate(upOptions: Request, context: Tools): Promise<Answer> {
  const { place: execOptions, pulumi, say: log } = context;
  // Preload the Kubernetes client, which takes about as long as Pulumi's first response.
  void import("../../lib/kubernetes/clientNode.mjs");
  const stack = upOptions.stack ?? (await selectedStack(pulumi, execOptions));
  // The provider runs in the program's directory, where a relative KUBECONFIG would resolve differently.
  const absolute = { ...execOptions, env: absoluteKubeconfig(execOptions.env, execOptions.folder) };
  if (creates(upOptions)) checkStackFile(execOptions.folder, stack);
  const reset = { stack, own: absolute, request: upOptions };
  const unlocked = upOptions.newPassphrase ? await renewPassphrase(reset, context) : absolute;
  const existing = await findBackend(pulumi, stack, unlocked);
  if (existing === undefined && !creates(upOptions)) throw new Error(loginAdvice);
  const backendOptions = existing?.place ?? (await makeLocalState(unlocked, upOptions.localState));
  const passphrase = missingPassphrase(backendOptions);
  if (passphrase !== undefined) log(passphrase);
  if (existing?.configuration !== undefined) return runOnStack(existing, upOptions, context);
  if (creates(upOptions)) checkNewStack(execOptions.folder, stack);
  if (upOptions.isPreview && creates(upOptions)) {
    return passingStack(stack, backendOptions, context, (onCreated) =>
      createStackAndRun(upOptions, stack, backendOptions, context, onCreated),
    );
  }
  return createStackAndRun(upOptions, stack, backendOptions, context);
}

/** Selects the stack, creating it for `up` and `preview`, and runs the operation. */
async function createStackAndRun(
  upOptions: Request,
  stack: string,
  backendOptions: Place,
  context: Tools,
  onCreated: () => void = () => undefined,
): Promise<Answer> {
  const { pulumi } = context;
  // Run in the foreground, because Pulumi may prompt for a passphrase.
  const option = creates(upOptions) ? ["--create"] : [];
  const code = await pulumi.run(["stack", "select", ...option, stack], backendOptions);
  if (code !== 0) return { text: "", code };
  onCreated();
  const created = await findBackend(pulumi, stack, backendOptions);
  if (created?.configuration !== undefined) return runOnStack(created, upOptions, context);
  const command = shell`pulumi stack init ${stack}`;
  throw new Error(`Pulumi has no stack "${stack}". Create it with ${command}.`);
}

/**
 * Runs the operation on an existing stack. On failure, selects the stack, so that the commands in the error message
 * apply to it.
 */
async function runOnStack(backend: Backend, upOptions: Request, context: Tools): Promise<Answer> {
  try {
    return await runOnTarget(backend, upOptions, context);
  } catch (error) {
    await backend.ask(["stack", "select"]).catch(() => undefined);
    throw error;
  }
}

async function runOnTarget(backend: Backend, upOptions: Request, context: Tools): Promise<Answer> {
  const { say: log } = context;
  if (!upOptions.isPreview) checkNotLocked(backend);
  const target = await targetOf(backend, upOptions, context);
  const { state, configured, cluster } = target;
  if (!creates(upOptions)) {
    return withStackSelected(backend, () =>
      runRefreshOrDestroy(backend, upOptions, state.resources, cluster, context),
    );
  }
  if (target.isKnown && (await renewLogin(backend, target, upOptions))) {
    log("Updated the cluster's address and certificate in the state.");
  }
  const { find: getDesiredState, fault: getError } = new Declared(backend.stack, context);
  const adoption = {
    ...upOptions,
    backend,
    declared: getDesiredState,
    fault: getError,
    configured,
    recorded: state.resources,
    isUncertain: state.isUncertain,
  };
  const hasStateChanged = cluster && (await meetCluster({ ...adoption, api: cluster.api }, log));
  const current = hasStateChanged ? await readState(backend) : state;
  const { resources: stateResources, isInterrupted, isUncertain } = current;
  const notReady = cluster ? await inTime(standstills(cluster.api, stateResources), 5, []) : [];
  for (const text of notReady) log(text);
  const upContext = {
    backend,
    recorded: stateResources,
    isInterrupted,
    cluster,
    declared: getDesiredState,
    request: acceptNewCloud(isUncertain ? addRefresh(upOptions, log) : upOptions),
    said: new Set<string>(),
  };
  return withStackSelected(backend, () =>
    (upOptions.isPreview ? foresee : deploy)(upContext, context),
  );
}

/** Translates `--new-cloud` into the option by which the component accepts the loss of its data volume. */
function acceptNewCloud(upOptions: Request): Request {
  if (!upOptions.isNewCloud) return upOptions;
  return {
    ...upOptions,
    options: [...upOptions.options, `--replace=**::${volumeRecordName("*")}`],
  };
}

/** Adds --refresh. Otherwise the preview would again list the changes that an interrupted command already made. */
function addRefresh(upOptions: Request, log: Tools["say"]): Request {
  const { options: pulumiArgs } = upOptions;
  if (pulumiArgs.some((arg) => /^(--refresh(=|$)|-[a-z]*r)/.test(arg))) return upOptions;
  log("The previous command was interrupted. Refreshing the state first.");
  return { ...upOptions, options: [...pulumiArgs, "--refresh"] };
}

/** Selects the stack concurrently with `run`, so that later Pulumi commands use it without --stack. */
async function withStackSelected(backend: Backend, run: () => Promise<Answer>): Promise<Answer> {
  const selected = backend.ask(["stack", "select"]).catch(() => undefined);
  const result = await run();
  await selected;
  return result;
}

/** Runs `refresh` or `destroy` with Pulumi's native output. */
async function runRefreshOrDestroy(
  { stack, place: execOptions }: Backend,
  upOptions: Request,
  stateResources: readonly JsonObject[],
  cluster: Cluster | undefined,
  context: Tools,
): Promise<Answer> {
  const { pulumi } = context;
  const { command, options: pulumiArgs } = upOptions;
  const isDestroy = command === "destroy" && !upOptions.isPreview;
  const deleted = isDestroy ? affectedBy(upOptions, stateResources) : [];
  const { find: getDesiredState } = new Declared(stack, context);
  const rejection = await unwantedLoss(
    cluster?.api,
    { recorded: stateResources, declared: getDesiredState },
    deleted,
  );
  if (rejection !== undefined) throw new UsageError("UnintendedDataLoss", rejection);
  const instructions = await leaveHypervisors(cluster?.api, deleted);
  const code = await pulumi.run([command, "--stack", stack, ...pulumiArgs], execOptions);
  if (code !== 0) await stayOnHypervisors(cluster?.api, deleted);
  return { text: code === 0 ? instructions : "", code };
}

/**
 * Fails before the preview if the stack is locked in a file backend. For other backends, Pulumi reports the lock later.
 */
function checkNotLocked({ stack, place: execOptions }: Backend): void {
  const { name: project } = readProject(execOptions.folder);
  const locked = lockText(locksAt(execOptions.env["PULUMI_BACKEND_URL"], stack, project));
  if (locked !== undefined) throw new UsageError("StackLocked", locked);
}
