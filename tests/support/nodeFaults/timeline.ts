/** Timestamped events of a test, in the line format of `kubectl logs --timestamps`, so that both sort into one sequence. */
export class Timeline {
  private readonly lines: string[] = [];

  /** Records an event at the current time. */
  record(source: string, event: string): void {
    this.lines.push(`${new Date().toISOString()} ${source} ${event}`);
  }

  /** Returns the events from a time on. */
  listSince(time: Date): string[] {
    const start = time.toISOString();
    return this.lines.filter((line) => line >= start);
  }
}
