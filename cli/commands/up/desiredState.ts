import type { Tools } from "../../lib/pulumi/commandContext";
import type { RehearsedStack } from "../../lib/pulumi/desiredState";
import { inTime } from "../../lib/util/async";
import { errorText } from "../../lib/util/errors";

/** What a stack's program declares. It is rehearsed once, and only if somebody asks. */
export class Declared {
  private rehearsed: Promise<RehearsedStack> | undefined;

  constructor(
    private readonly stack: string,
    private readonly tools: Pick<Tools, "place" | "rehearse">,
  ) {}

  /** Undefined if the program fails, which Pulumi explains, or takes longer. */
  readonly find = (seconds?: number): Promise<RehearsedStack | undefined> => {
    const found = this.rehearse();
    return seconds === undefined ? found.catch(() => undefined) : inTime(found, seconds, undefined);
  };

  /** Why the program fails; undefined if it doesn't. */
  readonly fault = (): Promise<string | undefined> =>
    this.rehearse().then(() => undefined, errorText);

  private rehearse(): Promise<RehearsedStack> {
    const { place, rehearse } = this.tools;
    const rest = { program: undefined, json: false, requiredEngine: undefined, quiet: true };
    return (this.rehearsed ??= rehearse({ stack: this.stack, cwd: place.folder, ...rest }));
  }
}
