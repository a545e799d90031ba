import { appendFileSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { progressLine, progressVariable } from "../../../../components/progress";
import type { Place } from "../../../lib/pulumi/cli/runner";
import type { Terminal } from "../../../lib/terminal/interactive";
import type { Tell } from "./jobLogs";

/**
 * Pulumi's own rows, with what Jobs say. It goes to the component, which has Pulumi show it in the row of the Job, beside the
 * time that it takes: on a terminal, Pulumi draws over what others print.
 */
export class Rows {
  private readonly folder = mkdtempSync(join(tmpdir(), "opennebula-progress-"));
  private readonly file = join(this.folder, "lines");
  private readonly title: Title;

  constructor(terminal: Terminal = process.stdout) {
    this.title = new Title(terminal);
    writeFileSync(this.file, "");
  }

  /** Where Pulumi has to run, so that the component finds what is told. */
  placeFor({ folder, env }: Place): Place {
    return { folder, env: { ...env, [progressVariable]: this.file } };
  }

  readonly tell: Tell = (job, text) => {
    appendFileSync(this.file, progressLine({ ...job, text }));
    this.title.show(`${job.urn.split("::").at(-1) ?? job.name}: ${text}`);
  };

  end(): void {
    this.title.restore();
    rmSync(this.folder, { recursive: true, force: true });
  }
}

/**
 * The title of a terminal's window. Pulumi draws its table over everything else, and where the window is narrower than some
 * 130 columns it cuts off the one with the messages.
 */
class Title {
  private isChanged = false;

  constructor(private readonly terminal: Terminal) {}

  /** Shows one line of text without control characters. */
  show(text: string): void {
    if (!this.terminal.isTTY) return;
    const keeping = this.isChanged ? "" : "\u001B[22;2t";
    this.isChanged = true;
    this.terminal.write(`${keeping}\u001B]2;${text}\u0007`);
  }

  /** Gives the window its former title back. */
  restore(): void {
    if (this.isChanged) this.terminal.write("\u001B[23;2t");
    this.isChanged = false;
  }
}

// As Pulumi's provider names the condition for the end of the test pod: its search for errors that may pass takes 400 characters.
const searched = /(Found )?\{\$\[\?.*\]\}( selected nothing)?/;

/** Text of Pulumi's, with words in the place of a condition that nobody reads. */
export function readableRow(row: string): string {
  return row.replace(searched, (_, isFound?: string) =>
    isFound === undefined ? "Waiting until the pod has ended" : "The pod has ended",
  );
}

/** How Pulumi's rows are shown; undefined if they are asked for whole. */
export function rowsFor(options: readonly string[]): ((row: string) => string) | undefined {
  const isWhole = options.some((option) => /^(--debug|-d|--verbose|-v)(=|\d|$)/.test(option));
  return isWhole ? undefined : readableRow;
}
