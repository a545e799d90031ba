import { listExternalServers } from "../externalServers";
import { withHooks } from "../kubernetes";
import { createNetwork, type Network } from "../network";
import { createSunstoneRouting } from "../sunstone";
import { createMoveDrain } from "../updateGuards";
import { beforeUpdate } from "../validation";
import type { StepContext } from "./context";

/** The Services, with the addresses at which hosts and clients reach them. */
export interface ServiceResources {
  readonly network: Network;
  /** Resumes VM placement, which is paused while the load balancer moves to another address. */
  readonly endDrain: () => void;
}

/** Creates the Services, the network policies and the route to Sunstone. */
export function createServices(context: StepContext): ServiceResources {
  const { scope, afterPreflight, runtime, settings } = context;
  const move = createMoveDrain(scope, settings);
  const afterDrain = withHooks(afterPreflight, beforeUpdate(`${scope.name}-drains`, move.drain));
  const network = createNetwork(afterDrain, runtime, settings, listExternalServers(settings));
  createSunstoneRouting(scope, settings);
  return { network, endDrain: move.stop };
}
