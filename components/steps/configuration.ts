import { createPatch, listLogSettings } from "../configuration";
import type { Scope } from "../kubernetes";
import { listLoginChanges } from "../login";
import { createFiles } from "../remotes";
import type { Settings } from "../resolve";
import { buildCostChanges } from "../showback";

/**
 * Creates the objects with OpenNebula's settings and files. The preflight pod tests copies, so that the front-end's own
 * objects never change in a failed update, and reverting the input restarts nothing.
 */
export function createConfigurationFiles(scope: Scope, settings: Settings, component?: string) {
  const changes = [
    ...listLoginChanges(settings.login),
    ...buildCostChanges(settings.showback.costs),
    ...settings.configurationChanges,
    ...listLogSettings(settings),
  ];
  return {
    patch: createPatch(scope, changes, component),
    remotes: createFiles(scope, "remotes", settings.remotes, component),
    configFiles: createFiles(scope, "configFiles", settings.configFiles, component),
  };
}
