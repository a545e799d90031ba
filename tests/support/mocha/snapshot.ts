import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect } from "chai";
import { projectRoot } from "../projectFiles";

/** Compares text with the reviewed file `tests/snapshots/NAME.txt`. `UPDATE_SNAPSHOTS=1` rewrites the file. */
export function expectSnapshot(name: string, text: string): void {
  const file = join(projectRoot, "tests", "snapshots", `${name}.txt`);
  if (process.env["UPDATE_SNAPSHOTS"] === "1") {
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text);
  }
  expect(text, "rerun with UPDATE_SNAPSHOTS=1 and review the diff").to.equal(
    readFileSync(file, "utf8"),
  );
}
