import { execFileSync } from "node:child_process";
import { cpSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { projectRoot } from "../../../../support/projectFiles";
import { createTempDir } from "../../../../support/util/tempDir";

const stubModules = "tests/standin/packages/opennebula-fireedge/root/usr/lib/one/fireedge/modules";

const preload = join(projectRoot, "docker/library/runtime/fireedge_log.js");

/** Returns the stdout of a stub FireEdge that logs the messages to a file transport with this log level. */
function captureLog(level: string, messages: readonly string[]): string {
  const directory = createTempDir();
  cpSync(join(projectRoot, stubModules), join(directory, "node_modules"), { recursive: true });
  const program = join(directory, "index.js");
  writeFileSync(
    program,
    `const { createLogger, transports } = require("winston");
    const file = new transports.File({ level: "${level}", filename: "${directory}/fireedge.log" });
    const logger = createLogger({ transports: [file] });
    for (const text of ${JSON.stringify(messages)}) logger.info(text);
    logger.error("it fails");`,
  );
  const output = execFileSync(process.execPath, ["--require", preload, program], {
    encoding: "utf8",
  });
  expect(readdirSync(directory)).not.to.include("fireedge.log");
  return output;
}

describe("The FireEdge log filter", () => {
  it("logs oned API calls without their arguments and responses", () => {
    const calls = [
      "worker: user.passwd, [2,canary-password]: 2",
      "worker: user.passwd, [2,two\nlines, [1]: canary-password]: 2",
      'worker: user.info, [0,false]: {"USER":{"PASSWORD":"canary-hash',
    ];
    expect(captureLog("info", calls)).to.equal(
      "[info] worker: user.passwd\n[info] worker: user.passwd\n[info] worker: user.info\n[error] it fails\n",
    );
  });

  it("passes other messages through unchanged", () => {
    const messages = ["Tunnel SSH created with PID: 7", "GET /worker: a, [b]\n", "two\nlines"];
    expect(captureLog("info", messages)).to.equal(
      messages.map((text) => `[info] ${text.trimEnd()}\n`).join("") + "[error] it fails\n",
    );
  });

  it("doesn't prevent startup if FireEdge uses another logger", () => {
    const program = join(createTempDir(), "index.js");
    writeFileSync(program, 'console.log("it starts")');
    const output = execFileSync(process.execPath, ["--require", preload, program]);
    expect(output.toString()).to.match(
      /^Failed to filter FireEdge's log.*winston[^]*\nit starts\n$/,
    );
  });

  for (const level of ["error", "warm"]) {
    it(`logs errors at FireEdge's log level "${level}"`, () => {
      expect(captureLog(level, ["Tunnel"])).to.equal("[error] it fails\n");
    });
  }
});
