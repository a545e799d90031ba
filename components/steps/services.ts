import * as pulumi from "@pulumi/pulumi";
import { listExternalServers } from "../externalServers";
import { findLive, withDependencies, withHooks } from "../kubernetes";
import { createNetwork, type Network } from "../network";
import { createSunstoneRouting } from "../sunstone";
import { createMoveDrain } from "../updateGuards";
import { beforeUpdate } from "../validation";
import type { StepContext } from "./context";
import type { Storage } from "./storage";

/** The Services, with the addresses at which hosts and clients reach them. */
export interface ServiceResources {
  readonly network: Network;
  /** Resumes VM placement, which is paused while the load balancer moves to another address. */
  readonly endDrain: () => void;
}

/** Creates the Services, the network policies and the route to Sunstone. */
export function createServices(context: StepContext, { checks }: Storage): ServiceResources {
  const { scope, afterPreflight, runtime, settings } = context;
  const move = createMoveDrain(scope, settings);
  // New ports would cut clients off from a pod that a failed check leaves running. A new front-end need not wait.
  const checked = pulumi
    .output(findLive(scope, "StatefulSet", scope.name))
    .apply(({ status }) => pulumi.output(status === "found" ? checks : []))
    .apply((steps) => steps.flat());
  const afterChecks = withDependencies(afterPreflight, checked);
  const afterDrain = withHooks(afterChecks, beforeUpdate(`${scope.name}-drains`, move.drain));
  const network = createNetwork(afterDrain, runtime, settings, listExternalServers(settings));
  createSunstoneRouting(scope, settings);
  return { network, endDrain: move.stop };
}
