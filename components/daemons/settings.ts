import { isAtLeast, type Problems, wholeNumberRule, type WithDefaults } from "../validation";
import type { Daemon } from "./daemon";
import { FailurePolicy, type OptionalLoggingRole, type Services } from "./interfaces";
import { type DaemonName, daemons } from "./registry";
import { checkResources } from "./resources";

/** Settings of a daemon, with defaults filled in. */
type DaemonChoices = WithDefaults<OptionalLoggingRole, "enabled" | "onFailure" | "resources">;

/** Checks what each daemon may use, and fills in what the user left out. */
export function resolveDaemons(problems: Problems, services: Services = {}): Services {
  const resolved = daemons.map((daemon) => {
    const choices = decided(daemon, services);
    checkResources(problems, `services.${daemon.key}.resources`, choices.resources);
    checkLogLevel(problems, daemon, choices);
    return [daemon.key, choices] as const;
  });
  return Object.fromEntries(resolved);
}

/** The record of a daemon. */
export function daemonNamed(name: DaemonName): Daemon<DaemonName> {
  const daemon = daemons.find((one) => one.name === name);
  if (daemon === undefined) throw new Error(`there is no daemon "${name}".`);
  return daemon;
}

/** Settings of one daemon, with defaults filled in. */
export function daemonSettings(services: Services, name: DaemonName): DaemonChoices {
  return decided(daemonNamed(name), services);
}

/** The settings that decide which daemons run. */
export interface DaemonSettings {
  readonly services: Services;
  readonly tls?: object;
}

/** The daemons that run, in the order of their containers. */
export function enabledDaemons({ services, tls }: DaemonSettings): readonly Daemon<DaemonName>[] {
  return daemons.filter(
    (daemon) =>
      decided(daemon, services).enabled && (daemon.runsWith === undefined || tls !== undefined),
  );
}

/** Daemons that run because users have switched them on: the image needs their packages. */
export function addedDaemons(settings: DaemonSettings): readonly Daemon<DaemonName>[] {
  return enabledDaemons(settings).filter(({ optIn }) => optIn === true);
}

/** Refuses daemons that this OpenNebula doesn't have yet. */
export function checkVersions(
  problems: Problems,
  { version, ...settings }: DaemonSettings & { readonly version: string },
): void {
  for (const { key, since } of addedDaemons(settings)) {
    if (since === undefined || isAtLeast(version, since)) continue;
    const violation = `needs OpenNebula ${since} or later, and \`version\` is ${version}; leave it out until then.`;
    problems.add(`services.${key}.enabled`, true, violation);
  }
}

function checkLogLevel(
  problems: Problems,
  { key, configuration }: Daemon,
  { logLevel }: DaemonChoices,
): void {
  if (configuration?.log === undefined || logLevel === undefined) return;
  const rule = wholeNumberRule(`a level of ${configuration.file}`, 0, configuration.log.most);
  problems.check(`services.${key}.logLevel`, logLevel, rule);
}

function decided({ key, optIn, requests }: Daemon, services: Services): DaemonChoices {
  return {
    enabled: optIn !== true,
    onFailure: FailurePolicy.Fail,
    resources: requests === undefined ? {} : { requests },
    ...services[key],
  };
}
