import { isAtLeast } from "../util";
import { type Problems, wholeNumberRule, type WithDefaults } from "../validation";
import { type DaemonArgs, FailurePolicy, type Services } from "./args";
import { type DaemonName, daemons } from "./catalog";
import type { Daemon } from "./definition";
import { checkResources } from "./resources";

type ResolvedDaemonArgs = WithDefaults<DaemonArgs, "enabled" | "onFailure" | "resources">;

export function resolveDaemons(problems: Problems, services: Services = {}): Services {
  const resolved = daemons.map((daemon) => {
    const args = applyDefaults(daemon, services);
    checkResources(problems, `services.${daemon.key}.resources`, args.resources);
    checkLogLevel(problems, daemon, args);
    return [daemon.key, args] as const;
  });
  return Object.fromEntries(resolved);
}

export function getDaemon(name: DaemonName): Daemon<DaemonName> {
  const daemon = daemons.find((candidate) => candidate.name === name);
  if (daemon === undefined) throw new Error(`Unknown daemon "${name}".`);
  return daemon;
}

export function getDaemonSettings(services: Services, name: DaemonName): ResolvedDaemonArgs {
  return applyDefaults(getDaemon(name), services);
}

export interface DaemonSettings {
  readonly services: Services;
  readonly tls?: object;
}

/** Lists the enabled daemons, in container order. */
export function listEnabledDaemons(settings: DaemonSettings): readonly Daemon<DaemonName>[] {
  const { services, tls } = settings;
  return daemons.filter(
    (daemon) =>
      applyDefaults(daemon, services).enabled &&
      (daemon.runsWith === undefined || tls !== undefined),
  );
}

/** Lists the enabled opt-in daemons, whose packages the image must include. */
export function listOptInDaemons(settings: DaemonSettings): readonly Daemon<DaemonName>[] {
  return listEnabledDaemons(settings).filter(({ optIn }) => optIn === true);
}

/** Rejects enabled daemons that this OpenNebula version doesn't include. */
export function checkDaemonVersions(
  problems: Problems,
  { version, ...settings }: DaemonSettings & { readonly version: string },
): void {
  for (const { key, since } of listOptInDaemons(settings)) {
    if (since === undefined || isAtLeast(version, since)) continue;
    const violation = `requires OpenNebula ${since} or later, but \`version\` is ${version}. Upgrade or disable the service.`;
    problems.add(`services.${key}.enabled`, true, violation, "NotSupported");
  }
}

function checkLogLevel(
  problems: Problems,
  { key, configuration }: Daemon,
  { logLevel }: ResolvedDaemonArgs,
): void {
  if (configuration?.log === undefined || logLevel === undefined) return;
  const rule = wholeNumberRule(`a log level of ${configuration.file}`, 0, configuration.log.max);
  problems.check(`services.${key}.logLevel`, logLevel, rule);
}

function applyDefaults({ key, optIn, requests }: Daemon, services: Services): ResolvedDaemonArgs {
  return {
    enabled: optIn !== true,
    onFailure: FailurePolicy.Fail,
    resources: { requests },
    ...services[key],
  };
}
