import { createReadStream, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { Text } from "../../lib/kubernetes/execStreams";
import { Failure } from "../../lib/util/errors";
import type { Outputs, Role } from "./execRole";
import { fill, hasArrived } from "./verifyDownload";

/** Number of times that a file may arrive without its end. */
const patience = 5;

/** Writes a file of a virtual machine to the output once all of it is here. Answers with the exit code of the role. */
export async function fetchFile(
  role: Pick<Role, "run">,
  words: readonly string[],
  { output, errors }: Outputs,
  pause: () => Promise<void>,
): Promise<number> {
  const folder = mkdtempSync(join(tmpdir(), "vm-backup-"));
  const file = join(folder, "file");
  try {
    for (let tries = 1; tries <= patience; tries += 1) {
      const told = new Text((text) => void errors.write(text));
      const code = await fill(file, "w", "name another folder in TMPDIR.", (stream) =>
        role.run(["file", ...words], stream, told),
      );
      if (code !== 0) return code;
      if (await hasArrived(file, told.text)) {
        await pipeline(createReadStream(file), output, { end: false });
        return 0;
      }
      errors.write("the connection broke before the end of the file: trying again\n");
      await pause();
    }
    throw new Failure("The file didn't arrive completely; run the command again.");
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
