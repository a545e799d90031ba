import { execFileSync } from "node:child_process";
import { cpSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { projectFolder } from "../../support/projectFiles";
import { temporaryFolder } from "../../support/scratch";

const packaged = "tests/standin/packages/opennebula-fireedge/root/usr/lib/one/fireedge/modules";

const preload = join(projectFolder, "docker/library/runtime/fireedge_log.js");

/** What a FireEdge with this level logs of each text, which it means for a file. */
function logged(level: string, texts: readonly string[]): string {
  const folder = temporaryFolder();
  cpSync(join(projectFolder, packaged), join(folder, "node_modules"), { recursive: true });
  const program = join(folder, "index.js");
  writeFileSync(
    program,
    `const { createLogger, transports } = require("winston");
    const file = new transports.File({ level: "${level}", filename: "${folder}/fireedge.log" });
    const logger = createLogger({ transports: [file] });
    for (const text of ${JSON.stringify(texts)}) logger.info(text);
    logger.error("it fails");`,
  );
  const output = execFileSync(process.execPath, ["--require", preload, program], {
    encoding: "utf8",
  });
  expect(readdirSync(folder)).not.to.include("fireedge.log");
  return output;
}

describe("FireEdge's log", () => {
  it("names calls of oned, without what they say and what oned answers", () => {
    const calls = [
      "worker: user.passwd, [2,canary-password]: 2",
      "worker: user.passwd, [2,two\nlines, [1]: canary-password]: 2",
      'worker: user.info, [0,false]: {"USER":{"PASSWORD":"canary-hash',
    ];
    expect(logged("info", calls)).to.equal(
      "[info] worker: user.passwd\n[info] worker: user.passwd\n[info] worker: user.info\n[error] it fails\n",
    );
  });

  it("has everything else whole", () => {
    const texts = ["Tunnel SSH created with PID: 7", "GET /worker: a, [b]\n", "two\nlines"];
    expect(logged("info", texts)).to.equal(
      texts.map((text) => `[info] ${text.trimEnd()}\n`).join("") + "[error] it fails\n",
    );
  });

  it("doesn't keep a FireEdge from starting that logs in another way", () => {
    const program = join(temporaryFolder(), "index.js");
    writeFileSync(program, 'console.log("it starts")');
    const output = execFileSync(process.execPath, ["--require", preload, program]);
    expect(output.toString()).to.match(/^FireEdge's log .*winston[^]*\nit starts\n$/);
  });

  for (const level of ["error", "warm"]) {
    it(`has errors at FireEdge's level "${level}"`, () => {
      expect(logged(level, ["Tunnel"])).to.equal("[error] it fails\n");
    });
  }
});
