import { join } from "node:path";
import { expect } from "chai";
import { useTools } from "../../../support/mocha/tools";
import { projectRoot } from "../../../support/projectFiles";
import { runForOutput } from "../../../support/util/runCommand";
import { useTempDir } from "../../../support/util/tempDir";

describe("the build's check of preloaded libraries", () => {
  const scratch = useTempDir();
  useTools("bash", "cc", "ldd");

  it("reports a function that the program has linked statically", async () => {
    scratch.write("library.c", "int shared(void) { return 0; } int embedded(void) { return 0; }");
    scratch.write(
      "program.c",
      "int shared(void); int embedded(void) { return 0; } int main(void) { return shared() + embedded(); }",
    );
    const script = `cd "$1" && . "$2"
      report_ineffective() { echo "\${2//$PWD\\//}"; }
      cc -shared -fPIC -o original.so library.c && cp original.so preload.so
      cc -o program program.c "$PWD/original.so"
      verify_binding "$PWD/program" "$PWD/preload.so" shared embedded`;
    const preloads = join(projectRoot, "docker", "verify", "preloads.sh");
    const output = await runForOutput("bash", [
      "-euo",
      "pipefail",
      "-c",
      script,
      "bash",
      scratch.path,
      preloads,
    ]);
    expect(output).to.equal("preload.so doesn't replace embedded in program\n");
  });
});
