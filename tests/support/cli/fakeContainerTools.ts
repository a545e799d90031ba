import { chmodSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { createTempDir } from "../util/tempDir";

/** Creates fake `docker` and `kind` commands that record their calls. `docker image` succeeds after `docker build`. */
export function createFakeContainerTools(): { env: NodeJS.ProcessEnv; calls: () => string[] } {
  const bin = createTempDir();
  const log = join(bin, "calls");
  const scripts = {
    docker: `case $1 in image) test -e "${bin}/built" ;; build) echo "#9 [stage-2 4/9] RUN x" >&2; touch "${bin}/built" ;; esac`,
    kind: "",
  };
  for (const [name, script] of Object.entries(scripts)) {
    writeFileSync(join(bin, name), `#!/bin/sh\necho "${name} $*" >>"${log}"\n${script}\n`);
    chmodSync(join(bin, name), 0o755);
  }
  const env = { PATH: [bin, process.env["PATH"]].join(delimiter) };
  return {
    env,
    calls: () => (existsSync(log) ? readFileSync(log, "utf8").trim().split("\n") : []),
  };
}
