import { spawn } from "node:child_process";
import { realpathSync } from "node:fs";
import { delimiter, join } from "node:path";
import { text } from "node:stream/consumers";
import { projectRoot } from "../projectFiles";
import { findExecutableOnPath } from "../util/findExecutable";
import { createTempDir } from "../util/tempDir";

const fixtures = join(projectRoot, "tests", "fixtures", "ruby");

/** The socket of each Ruby's server. Suites that declare different gems have a different `ruby`. */
const sockets = new Map<string, Promise<string>>();

/**
 * Returns the environment that makes scripts fork Ruby programs from a server with the large libraries preloaded,
 * which avoids their startup time. It is empty if the suite has no Ruby.
 */
export async function getRubyForkServer(): Promise<NodeJS.ProcessEnv> {
  const link = findExecutableOnPath("ruby", process.env);
  if (link === undefined) return {};
  const ruby = realpathSync(link);
  const socket = sockets.get(ruby) ?? startServer(ruby);
  sockets.set(ruby, socket);
  return { PATH: [fixtures, process.env["PATH"]].join(delimiter), RUBY: ruby, FORKS: await socket };
}

async function startServer(ruby: string): Promise<string> {
  const socket = join(createTempDir(), "forks");
  const server = spawn(ruby, [join(fixtures, "forks.rb"), socket], {
    env: { ...process.env, LANG: "C.UTF-8" },
    stdio: ["pipe", "pipe", "inherit"],
  });
  // The server closes its output when it is ready.
  await text(server.stdout);
  server.unref();
  return socket;
}
