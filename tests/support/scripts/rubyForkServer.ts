import { spawn } from "node:child_process";
import { delimiter, join } from "node:path";
import { text } from "node:stream/consumers";
import { projectRoot } from "../projectFiles";
import { findExecutableOnPath } from "../util/findExecutable";
import { createTempDir } from "../util/tempDir";

/** The environment that makes scripts fork Ruby programs from the fork server, which avoids the startup time. */
export interface RubyForkServer {
  readonly variables: NodeJS.ProcessEnv;
  /** Names of the libraries that the server failed to preload. */
  readonly missing: readonly string[];
}

const fixtures = join(projectRoot, "tests", "fixtures", "ruby");
let started: Promise<RubyForkServer> | undefined;

/** Starts one fork server per test process, with Ruby's large libraries preloaded. Does nothing without Ruby. */
export function getRubyForkServer(): Promise<RubyForkServer> {
  started ??= start();
  return started;
}

async function start(): Promise<RubyForkServer> {
  const ruby = findExecutableOnPath("ruby", process.env);
  if (ruby === undefined) return { variables: {}, missing: ["ruby"] };
  const socket = join(createTempDir(), "forks");
  const server = spawn(ruby, [join(fixtures, "forks.rb"), socket], {
    env: { ...process.env, LANG: "C.UTF-8" },
    stdio: ["pipe", "pipe", "inherit"],
  });
  const missing = (await text(server.stdout)).split(" ").filter(Boolean);
  server.unref();
  const path = [fixtures, process.env["PATH"] ?? ""].join(delimiter);
  return { variables: { PATH: path, RUBY: ruby, FORKS: socket }, missing };
}
