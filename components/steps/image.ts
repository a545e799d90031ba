import { buildPreflightExtras, guardVolumeSources } from "../extras";
import { listFencingRoles } from "../hypervisors";
import { buildTimeZonePart } from "../pod";
import { createPreflight, preflightComponent } from "../preflight";
import { createRuntime, type Runtime } from "../workload";
import { createConfigurationFiles } from "./configuration";
import type { ComponentContext, StepContext } from "./context";

/** Builds the image from docker/Dockerfile and pushes it, unless the inputs select an existing image. */
export function buildImage({ scope, settings }: ComponentContext): Runtime {
  return createRuntime(scope, settings, listFencingRoles(settings));
}

/** Tests the image and the configuration in a separate pod, before any running pod stops. */
export function runPreflight(component: ComponentContext, runtime: Runtime): StepContext {
  const { scope, settings } = component;
  const parts = [
    ...Object.values(createConfigurationFiles(scope, settings, preflightComponent)),
    buildTimeZonePart(settings),
    buildPreflightExtras(settings.pod, runtime),
  ];
  const hooks = guardVolumeSources(scope, settings);
  const afterPreflight = createPreflight(scope, runtime, settings, { parts, hooks });
  return { ...component, afterPreflight, runtime };
}
