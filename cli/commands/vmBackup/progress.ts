import { sizeText } from "../../lib/util/text";

/** Total and received bytes of one disk. */
interface Transfer {
  readonly disk: { readonly bytes: number };
  readonly size: number;
}

const intervalSeconds = 10;

/** Periodically prints the combined progress of several downloads. */
export class Progress {
  private readonly started = performance.now();
  private readonly begun: number;

  constructor(
    private readonly parts: readonly Transfer[],
    private readonly onOutput: (text: string) => void,
  ) {
    this.begun = this.here();
  }

  /** Prints progress until `task` settles. */
  async during<Result>(task: Promise<Result>): Promise<Result> {
    const timer = setInterval(() => {
      this.onOutput(this.line(performance.now()));
    }, intervalSeconds * 1000);
    try {
      return await task;
    } finally {
      clearInterval(timer);
    }
  }

  /** Formats the progress at `now`, in milliseconds. */
  line(now: number): string {
    const total = this.parts.reduce((sum, { disk }) => sum + disk.bytes, 0);
    const received = Math.min(this.here(), total);
    const share = `${Math.floor((100 * received) / Math.max(total, 1))}% of ${sizeText(total)}`;
    const speed = (received - this.begun) / (now - this.started);
    if (speed <= 0) return `${share}\n`;
    const minutes = Math.ceil((total - received) / speed / 60_000);
    return `${share}, about ${minutes} min left\n`;
  }

  private here(): number {
    return this.parts.reduce((sum, { size }) => sum + size, 0);
  }
}
