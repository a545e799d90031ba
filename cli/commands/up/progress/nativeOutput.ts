import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { formatProgressLine, progressVariable } from "../../../../components/progress";
import type { ExecOptions } from "../../../lib/pulumi/cli/runner";
import type { Terminal } from "../../../lib/terminal/output";
import type { JobLogListener } from "./jobLogs";

/**
 * Adds Job logs to Pulumi's native output. On a terminal, Pulumi draws over anything that other processes print, so the
 * lines go through a file to the component, which logs them in the Job's row.
 */
export class NativeProgress {
  private readonly directory = mkdtempSync(join(tmpdir(), "opennebula-progress-"));
  private readonly file = join(this.directory, "lines");
  private readonly title: WindowTitle;

  constructor(terminal: Terminal = process.stdout) {
    this.title = new WindowTitle(terminal);
    writeFileSync(this.file, "");
  }

  /** Adds the environment variable that tells the component the path of the progress file. */
  extendExecOptions({ cwd, env }: ExecOptions): ExecOptions {
    return { cwd, env: { ...env, [progressVariable]: this.file } };
  }

  readonly onJobLog: JobLogListener = (job, text) => {
    appendFileSync(this.file, formatProgressLine({ ...job, text }));
    this.title.show(`${job.urn.split("::").at(-1) ?? job.name}: ${text}`);
  };

  close(): void {
    this.title.restore();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/**
 * Shows progress in the terminal's window title, because Pulumi cuts off its message column below about 130 columns.
 */
class WindowTitle {
  private isChanged = false;

  constructor(private readonly terminal: Terminal) {}

  /** Sets the title. `text` must be one line without control characters. */
  show(text: string): void {
    if (!this.terminal.isTTY) return;
    const saveTitle = this.isChanged ? "" : "\u001B[22;2t";
    this.isChanged = true;
    this.terminal.write(`${saveTitle}\u001B]2;${text}\u0007`);
  }

  /** Restores the previous title. */
  restore(): void {
    if (this.isChanged) this.terminal.write("\u001B[23;2t");
    this.isChanged = false;
  }
}
