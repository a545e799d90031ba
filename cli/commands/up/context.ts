import type { RehearsedStack } from "../../lib/pulumi/desiredState";
import type { Cluster } from "../../lib/pulumi/openStack";
import type { Backend } from "../../lib/pulumi/state/backend";
import type { JsonObject } from "../../lib/util/json";
import type { Request } from "./options";

/** The stack that `up` or `preview` operates on, and what is known about it. */
export interface Subject {
  readonly request: Request;
  readonly backend: Backend;
  readonly recorded: readonly JsonObject[];
  /** True if the state has pending operations from an interrupted command. */
  readonly isInterrupted: boolean;
  /** Undefined if the cluster is unreachable. Pulumi then reports the reason. */
  readonly cluster: Cluster | undefined;
  /** Engine diagnostics that were already printed, so that the update doesn't repeat the preview's. */
  readonly said: Set<string>;
  /** Evaluates the program. Returns undefined on a timeout or a failure, which Pulumi reports later. */
  readonly declared: (timeoutSeconds?: number) => Promise<RehearsedStack | undefined>;
}
