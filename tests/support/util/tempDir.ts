import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";

const root = realpathSync(mkdtempSync(join(tmpdir(), "opennebula-tests-")));
process.on("exit", () => {
  // Mocha terminates a parallel worker that takes more than a second to exit.
  process.on("SIGTERM", () => undefined);
  rmSync(root, { recursive: true, force: true });
});

/** Creates a temporary directory that is removed when the process exits. */
export function createTempDir(): string {
  return mkdtempSync(join(root, "test-"));
}

/** A test's temporary directory. */
export class TempDir {
  constructor(public path = "") {}

  /** Returns the path of an entry in the directory. */
  resolve(...names: string[]): string {
    return join(this.path, ...names);
  }

  /** Writes a file, creating its parent directories, and returns its path. */
  write(name: string, text: string | Buffer = "", mode?: number): string {
    const file = this.resolve(name);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, text, { mode });
    return file;
  }
}

/** Provides an empty directory for each test of the suite, and restores `process.env` after each test. */
export function useTempDir(): TempDir {
  const tempDir = new TempDir();
  let originalEnv = process.env;
  beforeEach(() => {
    originalEnv = { ...process.env };
    tempDir.path = createTempDir();
  });
  afterEach(() => {
    for (const name of Object.keys(process.env)) Reflect.deleteProperty(process.env, name);
    Object.assign(process.env, originalEnv);
  });
  return tempDir;
}
