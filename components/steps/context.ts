import * as pulumi from "@pulumi/pulumi";
import { createScope, type Scope } from "../kubernetes";
import { showProgress } from "../progress";
import { requireProviders } from "../providers";
import type { Settings } from "../resolve";
import type { Guards } from "../updateGuards";
import { collectWarnings } from "../warnings";
import type { Runtime } from "../workload";

/** What every step needs from the component. */
export interface ComponentContext {
  /** Scope of resources that only need the namespace. */
  readonly scope: Scope;
  readonly settings: Settings;
  readonly guards: Guards;
}

/** What the steps after the preflight need. */
export interface StepContext extends ComponentContext {
  /** Scope whose resources change only if the preflight succeeded. */
  readonly afterPreflight: Scope;
  readonly runtime: Runtime;
}

/** Reports the inputs' warnings, and creates the namespace. */
export function initializeComponent(
  component: pulumi.ComponentResource,
  { settings, guards }: Omit<ComponentContext, "scope">,
  opts: pulumi.ComponentResourceOptions | undefined,
): ComponentContext {
  requireProviders(component, settings);
  for (const warning of collectWarnings(settings)) void pulumi.log.warn(warning, component);
  showProgress(component);
  const scope = guards.attach(component, createScope(component, settings, guards.cluster, opts));
  return { scope, settings, guards };
}
