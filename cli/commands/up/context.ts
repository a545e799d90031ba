import type { RehearsedStack } from "../../lib/pulumi/desiredState";
import type { Cluster } from "../../lib/pulumi/openStack";
import type { Backend } from "../../lib/pulumi/state/backend";
import type { JsonObject } from "../../lib/util/json";
import type { Request } from "./options";

/** A stack that `up` or `preview` works on. */
export interface Subject {
  readonly request: Request;
  readonly backend: Backend;
  /** Resources in the stack's state. */
  readonly recorded: readonly JsonObject[];
  /** An interrupted command has left something in the state. */
  readonly isInterrupted: boolean;
  /** Undefined if it doesn't answer, which Pulumi explains. */
  readonly cluster: Cluster | undefined;
  /** What the engine has said already. */
  readonly said: Set<string>;
  /** What the program declares; undefined if it fails, which Pulumi explains, or takes longer. */
  readonly declared: (seconds?: number) => Promise<RehearsedStack | undefined>;
}
