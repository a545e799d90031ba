"use strict";

// The programs that Sunstone's routes run. Each gets its arguments without a shell.
const childProcess = require("node:child_process");
const { mkdtemp, rm, writeFile } = require("node:fs/promises");
const { tmpdir } = require("node:os");
const { join } = require("node:path");
const { promisify } = require("node:util");
const { Refusal, formatLogin, getEndpoint } = require("./oned");

const { spawn } = childProcess;
const execFile = promisify(childProcess.execFile);

const brokerOptions = [
  ["-F", "none", "-T", "-i", "/run/broker/key"],
  [
    "BatchMode=yes",
    "IdentityAgent=none",
    "LogLevel=ERROR",
    "StrictHostKeyChecking=no",
    "UserKnownHostsFile=/dev/null",
  ].map((option) => `-o${option}`),
].flat();

/** Keeps FireEdge's own code from starting programs. It still forks its workers. */
function denyCommands() {
  for (const name of ["exec", "execFile", "execFileSync", "execSync", "spawn", "spawnSync"]) {
    childProcess[name] = () => {
      throw new Refusal(
        501,
        "This action runs a command on the front-end, which isn't allowed. Use the CLI or the API.",
      );
    };
  }
}

/** Counts what each user has running, because a process costs the pod memory. */
class UserLimit {
  #users = new Map();

  constructor(limit, noun, maxWaiting = 0) {
    Object.assign(this, { limit, noun, maxWaiting });
  }

  /** Runs `work` once the user is below the limit. Rejects if too many of the user's requests are waiting. */
  async run(userId, work) {
    const user = this.#users.get(userId) ?? { running: 0, waiting: [] };
    this.#users.set(userId, user);
    if (user.running < this.limit) user.running += 1;
    else if (user.waiting.length < this.maxWaiting) {
      await new Promise((resolve) => user.waiting.push(resolve));
    } else {
      throw new Refusal(429, `You already have ${this.limit} ${this.noun}. Wait for one to end.`);
    }
    try {
      return await work();
    } finally {
      if (user.waiting.length > 0) user.waiting.shift()();
      else if (--user.running === 0) this.#users.delete(userId);
    }
  }
}

/** Runs one of OpenNebula's commands as the caller, and returns its output. */
async function runAsCaller(caller, zone, command, args) {
  const directory = await mkdtemp(join(tmpdir(), "caller-"));
  try {
    const env = {
      ...process.env,
      ONE_AUTH: join(directory, "auth"),
      ONE_XMLRPC: getEndpoint(zone),
    };
    await writeFile(env.ONE_AUTH, formatLogin(caller), { mode: 0o600 });
    const running = execFile(command, args, { env });
    // A question, such as for a marketplace, must fail instead of waiting.
    running.child.stdin.end();
    return (await running).stdout;
  } catch (error) {
    throw typeof error.code === "number"
      ? new Refusal(500, `${error.stderr}${error.stdout}`.trim())
      : error;
  } finally {
    await rm(directory, { recursive: true });
  }
}

function buildBrokerArguments(request, vmId) {
  return [...brokerOptions, "oneadmin@127.0.0.1", request, String(vmId)];
}

/** Starts a request to the broker, which has the SSH key and the files that this container lacks. */
function askBroker(request, vmId, stdio) {
  return spawn("ssh", buildBrokerArguments(request, vmId), { stdio });
}

/** Returns the broker's answer to a request. */
async function readFromBroker(request, vmId) {
  return (await execFile("ssh", buildBrokerArguments(request, vmId))).stdout;
}

/** Starts OpenNebula's downloader, which unpacks the file at an HTTP URL to its output. */
function startDownload(url) {
  // The downloader builds shell commands from the URL, and its other schemes read local files.
  if (!/^https?:\/\/[\w.~:/?#@%&=+,-]+$/.test(url)) {
    throw new Refusal(
      400,
      "Only an app with an HTTP or HTTPS source can be downloaded. Export it to a datastore instead.",
    );
  }
  const downloader = "/usr/share/opennebula-kubernetes/remotes/datastore/downloader.sh";
  return spawn(downloader, [url, "-"], { stdio: ["ignore", "pipe", "inherit"] });
}

module.exports = { UserLimit, askBroker, denyCommands, readFromBroker, runAsCaller, startDownload };
