import { runForOutput } from "../util/runCommand";
import { createTempDir } from "../util/tempDir";
import { dockerCommand } from "./docker";

// Depending on its image store, Docker saves layers plain or compressed. zgrep reads both.
const script = `set -eo pipefail
cd "$1" && cat >patterns && mkdir image
"$2" save "$3" | tar -x -C image
find image -type f -exec zgrep -laF -f patterns {} + || true`;

/** Lists the layers and metadata files of an image, including its history, that contain any of the strings. */
export async function findInImage(image: string, strings: readonly string[]): Promise<string[]> {
  const args = ["-c", script, "bash", createTempDir(), dockerCommand, image];
  const found = await runForOutput("bash", args, { input: strings.join("\n"), seconds: 900 });
  return found.split("\n").filter(Boolean);
}
