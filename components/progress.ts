import { readFileSync } from "node:fs";
import * as pulumi from "@pulumi/pulumi";
import { referToResource } from "./pulumiInternals";
import { tryOrUndefined } from "./util";

/** Environment variable with the path of the file to which `up` writes Job progress. If unset, no progress is shown. */
export const progressVariable = "OPENNEBULA_PROGRESS_FILE";

/** A progress message from a Job that an update is waiting for. */
export interface JobProgress {
  readonly urn: string;
  /** URN of the component that declares the Job. */
  readonly parent: string;
  /** The progress message: one line without control characters. */
  readonly text: string;
}

export function formatProgressLine({ urn, parent, text }: JobProgress): string {
  return `${[urn, parent, text].join("\t")}\n`;
}

/** Polls the progress file and logs the messages of the component's Jobs as Pulumi status messages. */
export function showProgress(component: pulumi.Resource): void {
  const file = process.env[progressVariable];
  if (file === undefined || pulumi.runtime.isDryRun()) return;
  component.urn.apply((componentUrn) => {
    let shownCount = 0;
    const poll = (): void => {
      const lines = readLines(file);
      if (lines === undefined) {
        clearInterval(timer);
        return;
      }
      for (const line of lines.slice(shownCount)) {
        const [urn = "", parent, text = ""] = line.split("\t");
        if (parent !== componentUrn) continue;
        // The Job resource's `urn` doesn't resolve until the Job has finished, so refer to the Job by its URN string.
        void pulumi.log.info(text, referToResource(urn), undefined, true);
      }
      shownCount = lines.length;
    };
    const timer = setInterval(poll, 500).unref();
  });
}

/** Returns the complete lines of the file, or undefined once `up` has removed it. */
function readLines(file: string): string[] | undefined {
  return tryOrUndefined(() => readFileSync(file, "utf8").split("\n").slice(0, -1));
}
