import type { CommandContext } from "../../lib/pulumi/commandContext";
import type { ClusterConnection } from "../../lib/pulumi/connection";
import type { DesiredState } from "../../lib/pulumi/desiredState";
import type { Backend } from "../../lib/pulumi/state/backend";
import type { StateResource } from "../../lib/pulumi/state/deployment";
import { getErrorMessage } from "../../lib/util/errors";
import { withTimeoutFallback } from "../../lib/util/timeouts";
import type { UpOptions } from "./options";

/** The stack that `up` or `preview` operates on, and what is known about it. */
export interface UpContext {
  readonly upOptions: UpOptions;
  readonly backend: Backend;
  readonly stateResources: readonly StateResource[];
  /** True if the state has pending operations from an interrupted command. */
  readonly isInterrupted: boolean;
  /** Connection to the cluster. Undefined if it is unreachable, in which case Pulumi reports the error. */
  readonly cluster: ClusterConnection | undefined;
  /** Engine diagnostics that were already printed, so that the update doesn't repeat the preview's. */
  readonly printed: Set<string>;
  /** Evaluates the program. Returns undefined on a timeout or a failure, which Pulumi reports later. */
  readonly getDesiredState: (timeoutSeconds?: number) => Promise<DesiredState | undefined>;
}

/** The desired state of a stack. The program is evaluated at most once, on first use. */
export class LazyDesiredState {
  private evaluation: Promise<DesiredState> | undefined;

  constructor(
    private readonly stack: string,
    private readonly context: Pick<CommandContext, "execOptions" | "evaluate">,
  ) {}

  /** Returns the desired state, or undefined on a timeout or a failure, which Pulumi reports later. */
  readonly get = (timeoutSeconds?: number): Promise<DesiredState | undefined> => {
    const desired = this.evaluate();
    return timeoutSeconds === undefined
      ? desired.catch(() => undefined)
      : withTimeoutFallback(desired, timeoutSeconds, undefined);
  };

  /** Returns the program's error message, or undefined if the evaluation succeeds. */
  readonly getError = (): Promise<string | undefined> =>
    this.evaluate().then(() => undefined, getErrorMessage);

  /** Returns the desired state, or rejects with the program's error. */
  readonly evaluate = (): Promise<DesiredState> => {
    const { execOptions, evaluate } = this.context;
    const defaults = { program: undefined, json: false, requiredEngine: undefined, quiet: true };
    this.evaluation ??= evaluate({ stack: this.stack, cwd: execOptions.cwd, ...defaults });
    return this.evaluation;
  };
}
