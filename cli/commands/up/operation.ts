import { withAbsoluteKubeconfig } from "../../../components/kubeClient";
import { getVolumeRecordName } from "../../../components/updateGuards";
import { shell } from "../../../components/util";
import { reconcileStateWithCluster } from "../../lib/adopt/adoption";
import { checkNewStack, checkStackFile } from "../../lib/evaluate/stackConfig";
import type { ExecOptions } from "../../lib/pulumi/cli/runner";
import type { CommandResult, CommandContext } from "../../lib/pulumi/commandContext";
import type { ClusterConnection } from "../../lib/pulumi/connection";
import { getSelectedStack } from "../../lib/pulumi/defaultStack";
import { type Backend, findBackend } from "../../lib/pulumi/state/backend";
import type { StateResource } from "../../lib/pulumi/state/deployment";
import {
  loginHint,
  createLocalBackend,
  describeMissingPassphrase,
} from "../../lib/pulumi/state/localBackend";
import { readLocks, describeLocks } from "../../lib/pulumi/state/locks";
import { readState } from "../../lib/pulumi/state/state";
import { UsageError } from "../../lib/util/errors";
import { withTimeoutFallback } from "../../lib/util/timeouts";
import { readProject } from "../../lib/yaml/project";
import { LazyDesiredState } from "./context";
import {
  cancelMonitoringStop,
  findUnintendedLoss,
  listDestroyTargets,
  scheduleMonitoringStop,
} from "./destroy";
import { isUpOrPreview, type UpOptions } from "./options";
import { updateStateKubeconfig } from "./stack/kubeconfig";
import { resetPassphrase } from "./stack/passphrase";
import { resolveTarget } from "./stack/target";
import { withTemporaryStack } from "./stack/temporaryStack";
import { runUp, runPreview } from "./update";
import { describeUnreadyFrontEnds } from "./warnings";

/** Runs `up`, `preview`, `refresh` or `destroy`, after printing the target stack and cluster. */
export async function runOperation(
  upOptions: UpOptions,
  context: CommandContext,
): Promise<CommandResult> {
  const { execOptions, pulumi, log } = context;
  const stack = upOptions.stack ?? (await getSelectedStack(pulumi, execOptions));
  // The provider runs in the program's directory, where a relative KUBECONFIG would resolve differently.
  const env = withAbsoluteKubeconfig(execOptions.env, execOptions.cwd);
  const absolute = { ...execOptions, env };
  if (isUpOrPreview(upOptions)) checkStackFile(execOptions.cwd, stack);
  const reset = { stack, base: absolute, upOptions };
  const unlocked = upOptions.newPassphrase ? await resetPassphrase(reset, context) : absolute;
  const existing = await findBackend(pulumi, stack, unlocked);
  if (existing === undefined && !isUpOrPreview(upOptions)) throw new Error(loginHint);
  const backendOptions =
    existing?.execOptions ?? (await createLocalBackend(unlocked, upOptions.localState));
  const passphrase = describeMissingPassphrase(backendOptions);
  if (passphrase !== undefined) log(passphrase);
  if (existing?.configuration !== undefined) return runOnStack(existing, upOptions, context);
  if (isUpOrPreview(upOptions)) checkNewStack(execOptions.cwd, stack);
  if (upOptions.isPreview && isUpOrPreview(upOptions)) {
    return withTemporaryStack(stack, backendOptions, context, (onCreated) =>
      createStackAndRun(upOptions, stack, backendOptions, context, onCreated),
    );
  }
  return createStackAndRun(upOptions, stack, backendOptions, context);
}

/** Selects the stack, creating it for `up` and `preview`, and runs the operation. */
async function createStackAndRun(
  upOptions: UpOptions,
  stack: string,
  backendOptions: ExecOptions,
  context: CommandContext,
  onCreated: () => void = () => undefined,
): Promise<CommandResult> {
  const { pulumi } = context;
  // Run in the foreground, because Pulumi may prompt for a passphrase.
  const option = isUpOrPreview(upOptions) ? ["--create"] : [];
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
async function runOnStack(
  backend: Backend,
  upOptions: UpOptions,
  context: CommandContext,
): Promise<CommandResult> {
  try {
    return await runOnTarget(backend, upOptions, context);
  } catch (error) {
    await backend.query(["stack", "select"]).catch(() => undefined);
    throw error;
  }
}

async function runOnTarget(
  backend: Backend,
  upOptions: UpOptions,
  context: CommandContext,
): Promise<CommandResult> {
  const { log } = context;
  if (!upOptions.isPreview) checkNotLocked(backend);
  const { get: getDesiredState, getError } = new LazyDesiredState(backend.stack, context);
  const target = await resolveTarget(backend, upOptions, context, getDesiredState);
  const { state, configured, cluster } = target;
  if (!isUpOrPreview(upOptions)) {
    return withStackSelected(backend, () =>
      runRefreshOrDestroy(backend, upOptions, state.resources, cluster, context),
    );
  }
  if (target.isKnown && (await updateStateKubeconfig(backend, target, upOptions))) {
    log("Updated the cluster's address and certificate in the state.");
  }
  const adoption = {
    ...upOptions,
    backend,
    getDesiredState,
    getProgramError: getError,
    configured,
    stateResources: state.resources,
    isUncertain: state.isUncertain,
  };
  const hasStateChanged =
    cluster && (await reconcileStateWithCluster({ ...adoption, api: cluster.api }, log));
  const current = hasStateChanged ? await readState(backend) : state;
  const { resources: stateResources, isInterrupted, isUncertain } = current;
  const notReady = cluster
    ? await withTimeoutFallback(describeUnreadyFrontEnds(cluster.api, stateResources), 5, [])
    : [];
  for (const text of notReady) log(text);
  const upContext = {
    backend,
    stateResources,
    isInterrupted,
    cluster,
    getDesiredState,
    upOptions: acceptNewCloud(isUncertain ? addRefresh(upOptions, log) : upOptions),
    printed: new Set<string>(),
  };
  return withStackSelected(backend, () =>
    (upOptions.isPreview ? runPreview : runUp)(upContext, context),
  );
}

/** Implements `--new-cloud`: tells the component that the user accepts an empty database in place of the lost one. */
function acceptNewCloud(upOptions: UpOptions): UpOptions {
  if (!upOptions.isNewCloud) return upOptions;
  const replace = `--replace=**::${getVolumeRecordName("*")}`;
  return { ...upOptions, options: [...upOptions.options, replace] };
}

/** Adds --refresh. Otherwise the preview would again list the changes that an interrupted command already made. */
function addRefresh(upOptions: UpOptions, log: CommandContext["log"]): UpOptions {
  const { options: pulumiArgs } = upOptions;
  if (pulumiArgs.some((arg) => /^(--refresh(=|$)|-[a-z]*r)/.test(arg))) return upOptions;
  log("The previous command was interrupted. Refreshing the state first.");
  return { ...upOptions, options: [...pulumiArgs, "--refresh"] };
}

/** Selects the stack concurrently with `run`, so that later Pulumi commands use it without --stack. */
async function withStackSelected(
  backend: Backend,
  run: () => Promise<CommandResult>,
): Promise<CommandResult> {
  const selected = backend.query(["stack", "select"]).catch(() => undefined);
  const result = await run();
  await selected;
  return result;
}

/** Runs `refresh` or `destroy` with Pulumi's native output. */
async function runRefreshOrDestroy(
  { stack, execOptions }: Backend,
  upOptions: UpOptions,
  stateResources: readonly StateResource[],
  cluster: ClusterConnection | undefined,
  context: CommandContext,
): Promise<CommandResult> {
  const { pulumi } = context;
  const { command, options: pulumiArgs } = upOptions;
  const isDestroy = command === "destroy" && !upOptions.isPreview;
  const deleted = isDestroy ? listDestroyTargets(upOptions, stateResources) : [];
  const { evaluate } = new LazyDesiredState(stack, context);
  const rejection = await findUnintendedLoss(cluster?.api, stateResources, evaluate, deleted);
  if (rejection !== undefined) throw new UsageError("UnintendedDataLoss", rejection);
  const instructions = await scheduleMonitoringStop(cluster?.api, deleted);
  const code = await pulumi.run([command, "--stack", stack, ...pulumiArgs], execOptions);
  if (code !== 0) await cancelMonitoringStop(cluster?.api, deleted);
  return { text: code === 0 ? instructions : "", code };
}

/**
 * Fails before the preview if the stack is locked in a file backend. For other backends, Pulumi reports the lock later.
 */
function checkNotLocked({ stack, execOptions }: Backend): void {
  const { name: project } = readProject(execOptions.cwd);
  const locked = describeLocks(readLocks(execOptions.env["PULUMI_BACKEND_URL"], stack, project));
  if (locked !== undefined) throw new UsageError("StackLocked", locked);
}
