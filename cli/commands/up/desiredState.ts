import type { Tools } from "../../lib/pulumi/commandContext";
import type { RehearsedStack } from "../../lib/pulumi/desiredState";
import { inTime } from "../../lib/util/async";
import { errorText } from "../../lib/util/errors";

/** The desired state of a stack. The program is evaluated at most once, on first use. */
export class Declared {
  private rehearsed: Promise<RehearsedStack> | undefined;

  constructor(
    private readonly stack: string,
    private readonly tools: Pick<Tools, "place" | "rehearse">,
  ) {}

  /** Returns the desired state, or undefined on a timeout or a failure, which Pulumi reports later. */
  readonly find = (timeoutSeconds?: number): Promise<RehearsedStack | undefined> => {
    const desired = this.rehearse();
    return timeoutSeconds === undefined
      ? desired.catch(() => undefined)
      : inTime(desired, timeoutSeconds, undefined);
  };

  /** Returns the program's error message, or undefined if the evaluation succeeds. */
  readonly fault = (): Promise<string | undefined> =>
    this.rehearse().then(() => undefined, errorText);

  private rehearse(): Promise<RehearsedStack> {
    const { place: execOptions, rehearse: evaluate } = this.tools;
    const defaults = { program: undefined, json: false, requiredEngine: undefined, quiet: true };
    return (this.rehearsed ??= evaluate({
      stack: this.stack,
      cwd: execOptions.folder,
      ...defaults,
    }));
  }
}
