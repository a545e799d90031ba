import { shell } from "../../../components/util";
import { commandName } from "../../lib/args/parser";
import { flag } from "../../lib/args/spec";
import { formatSunstoneLogin, forwardSunstone } from "../../lib/frontend/login";
import type { CommandResult } from "../../lib/pulumi/commandContext";
import { openStack } from "../../lib/pulumi/connection";
import { resolveDirectories } from "../../lib/pulumi/localFiles";
import {
  jsonOption,
  type StackOptions,
  stackOption,
  createStackCommand,
} from "../../lib/pulumi/options";
import { decryptBuildArguments } from "../../lib/pulumi/secrets";
import type { Backend } from "../../lib/pulumi/state/backend";
import { writeForecasts } from "../../lib/pulumi/state/history";
import { ensureImages } from "../../lib/temporary/imageBuilds";
import {
  type InterruptibleSession,
  runInterruptible,
  waitForInterrupt,
} from "../../lib/temporary/interrupts";
import { formatJson } from "../../lib/util/json";
import { buildBackupReader } from "./backupReader";
import { deleteClones, findClones, type FrontEndClone } from "./clone";
import { type UpgradeTestResult, formatUpgradeTest } from "./report";
import { listUpgradeTargets } from "./targets";
import { testUpgrade, type UpgradeTestOptions } from "./upgrade";

const spec = {
  name: "twin",
  description: `Test an upgrade before \`up\` applies it, on a clone of the front-end that is restored from the newest backup. Hosts and VMs
are simulated. The clone has no network access, and the front-end itself isn't modified.`,
  example: "--stack live",
  options: {
    stack: stackOption,
    keep: flag("keep the upgraded clone and forward a port to its Sunstone"),
    delete: flag("delete all clones of this stack, including those that other users are running"),
    // For `migrate rehearse`, whose front-end may be deployed and waiting.
    "from-restore": { type: "boolean", default: false },
    json: jsonOption,
  },
  notes:
    "Exit codes: 0 the upgrade works, 1 the upgrade fails or can't be tested, 2 invalid options.",
} as const;

type Results = Readonly<Record<string, UpgradeTestResult>>;

export const runTwin = createStackCommand(spec, async (options, context) => {
  const { stack, backend, cluster } = await openStack(options, context, { isNextUpdate: true });
  const { api } = cluster;
  if (options.delete) return { text: await deleteClones(api, stack), code: 0 };
  const targets = (await listUpgradeTargets(api, stack, options["from-restore"])).map((target) => ({
    ...target,
    args: resolveDirectories(target.args, options.cwd),
  }));
  // Ignore a failure to list other clones: the user may be allowed to create namespaces but not to list them.
  const [other] = await findClones(api, stack).catch(() => []);
  if (other !== undefined) {
    context.log(`${other.name} belongs to another run, which was interrupted or is still running.`);
  }
  const execOptions = { ...context.execOptions, cwd: options.cwd };
  const images = await decryptBuildArguments(stack.images, options, execOptions.env, () => backend);
  await runInterruptible(context.log, (session) =>
    ensureImages(
      images,
      targets.map(({ declared }) => declared.image),
      execOptions,
      session,
      cluster,
    ),
  );
  context.log(`Stack "${options.stack}": creating a clone in ${cluster.name}.`);
  const forecasts: Record<string, UpgradeTestResult> = {};
  const clones: FrontEndClone[] = [];
  for (const target of targets) {
    const testOptions: UpgradeTestOptions = {
      api,
      keep: options.keep,
      buildReader: (namespace) => buildBackupReader(target, namespace, options, backend),
    };
    const { forecast, kept } = await runInterruptible(context.log, (session) =>
      testUpgrade(target, testOptions, session),
    );
    forecasts[target.name] = forecast;
    if (kept !== undefined) clones.push(kept);
  }
  await storeDowntimes(forecasts, backend);
  return reportResults(forecasts, clones, options, context.log);
});

async function reportResults(
  forecasts: Results,
  clones: readonly FrontEndClone[],
  { json }: StackOptions,
  log: InterruptibleSession["log"],
): Promise<CommandResult> {
  const all = Object.entries(forecasts);
  const format = ([name, forecast]: (typeof all)[number]): string =>
    `${all.length > 1 ? `${name}: ` : ""}${formatUpgradeTest(forecast)}\n`;
  const text = all.map(format).join("");
  const code = all.some(([, forecast]) => "failure" in forecast) ? 1 : 0;
  if (clones.length > 0) {
    log(`\n${text}`);
    await runInterruptible(log, (session) => forwardPorts(clones, session));
  }
  if (json) return { text: formatJson(forecasts), code };
  const hint = `\nThe clone keeps running. Run ${commandName} twin --delete to remove it.\n`;
  return { text: clones.length > 0 ? hint : text, code };
}

/**
 * Stores the predicted downtime so that `up` can compare it with the actual downtime. Skips front-ends with several
 * replicas, whose downtime isn't measured, and stacks without a backend.
 */
async function storeDowntimes(forecasts: Results, pending: Promise<Backend | undefined>) {
  const outages = Object.entries(forecasts).flatMap(([name, forecast]) =>
    "outage" in forecast && forecast.replicas === undefined
      ? [[name, forecast.outage ?? 0] as const]
      : [],
  );
  const backend = await pending.catch(() => undefined);
  if (backend === undefined || outages.length === 0) return;
  await writeForecasts(backend, Object.fromEntries(outages));
}

/** Forwards a port to each clone's Sunstone until the user interrupts the command. */
async function forwardPorts(
  clones: readonly FrontEndClone[],
  session: InterruptibleSession,
): Promise<void> {
  const forwards = [];
  for (const { api, namespace, password, pod } of clones) {
    const sunstone = await forwardSunstone(api, pod);
    forwards.push(sunstone);
    const command = shell`kubectl exec -n ${namespace} ${pod.name} -c oned -- onevm list`;
    session.log(`${formatSunstoneLogin(sunstone.address, password)}Commands   ${command}\n`);
  }
  session.log("Press Ctrl+C to close the connection.");
  await waitForInterrupt(session);
  for (const { close } of forwards) close();
}
