import { sizeText } from "../../lib/util/text";

/** Disk that is being downloaded. */
interface Part {
  readonly disk: { readonly bytes: number };
  readonly size: number;
}

const seconds = 10;

/** Prints from time to time how far downloads are. */
export class Progress {
  private readonly started = performance.now();
  private readonly begun: number;

  constructor(
    private readonly parts: readonly Part[],
    private readonly hear: (text: string) => void,
  ) {
    this.begun = this.here();
  }

  /** Goes on until the work is done. */
  async during<Result>(work: Promise<Result>): Promise<Result> {
    const timer = setInterval(() => {
      this.hear(this.line(performance.now()));
    }, seconds * 1000);
    try {
      return await work;
    } finally {
      clearInterval(timer);
    }
  }

  /** The line at a moment, in milliseconds. */
  line(now: number): string {
    const total = this.parts.reduce((sum, { disk }) => sum + disk.bytes, 0);
    const here = Math.min(this.here(), total);
    const share = `${Math.floor((100 * here) / Math.max(total, 1))} % of ${sizeText(total)}`;
    const speed = (here - this.begun) / (now - this.started);
    if (speed <= 0) return `${share}\n`;
    const minutes = Math.ceil((total - here) / speed / 60_000);
    return `${share}, about ${minutes} min left\n`;
  }

  private here(): number {
    return this.parts.reduce((sum, { size }) => sum + size, 0);
  }
}
