"use strict";

// Connects a browser's WebSocket to guacd, in place of the connection handling of the package opennebula-guacamole.
const { once } = require("node:events");
const { readFile } = require("node:fs/promises");
const { connect, createServer } = require("node:net");
const { createInterface } = require("node:readline");
const { setTimeout: sleep } = require("node:timers/promises");
const { UserLimit, askBroker, readFromBroker } = require("./commands");
const { completeParameters } = require("./console_parameters");
const { checkAccess, redeemConsoleToken } = require("./console_token");
const { isLoginCurrent, loadLogins } = require("./logins");
const { load, patchModule } = require("./modules");
const { Refusal } = require("./oned");

const settingsFile = "/etc/one/fireedge-server.conf";
const loopback = "127.0.0.1";
const consoles = new UserLimit(16, "open consoles");
const maxMessageBytes = 1024 * 1024;
// Both sides send a keep-alive instruction every few seconds.
const idleTimeoutMs = 30_000;
const accessCheckIntervalMs = 10_000;

/** Statuses of the Guacamole protocol. */
const [clientForbidden, serverError] = [0x0303, 0x0200];

function log(message) {
  process.stdout.write(`console: ${message}\n`);
}

/** Encodes an instruction. The protocol counts code points, so a value can't end its element early. */
function formatInstruction(...values) {
  return `${values.map((value) => `${Array.from(String(value)).length}.${value}`).join(",")};`;
}

/** Listens for one connection from guacd, relays it to the VM's VNC port through the broker, and returns the address. */
async function openTunnel(vmId, signal) {
  const server = createServer({ pauseOnConnect: true, noDelay: true }, (socket) => {
    server.close();
    const broker = askBroker("vnc", vmId, [socket, socket, "pipe"]);
    const report = (reason) => {
      log(`tunnel to VM ${vmId}: ${reason}`);
    };
    broker.on("error", report);
    if (broker.stderr) createInterface(broker.stderr).on("line", report);
    signal.addEventListener("abort", () => broker.kill());
    // ssh has its own copy of the socket.
    socket.destroy();
  });
  await once(server.listen({ host: loopback, port: 0, signal }), "listening");
  return { hostname: loopback, port: server.address().port };
}

/** Answers guacd's first instruction, which lists the names of the parameters that it expects. */
function formatHandshake(argsInstruction, parameters) {
  const names = argsInstruction
    .split(",")
    .slice(1)
    .map((element) => element.slice(element.indexOf(".") + 1));
  return [
    ["size", parameters.width, parameters.height, parameters.dpi],
    ["audio", "audio/L16"],
    ["video"],
    ["image"],
    ["connect", ...names.map((name) => parameters[name] ?? "")],
  ]
    .map((values) => formatInstruction(...values))
    .join("");
}

/** Relays between the browser and guacd until either ends. */
async function relay(socket, type, parameters, signal) {
  const guacd = connect({
    host: loopback,
    port: Number(process.env.GUACD_PORT),
    noDelay: true,
    signal,
  });
  guacd
    .setEncoding("utf8")
    .setTimeout(idleTimeoutMs, () => guacd.destroy(new Error("the console is idle")));
  guacd.write(formatInstruction("select", type));
  let [pending, isConnected] = ["", false];
  for await (const chunk of guacd) {
    pending += chunk;
    if (!isConnected && pending.includes(";")) {
      const [instruction, rest] = pending.split(/;(.*)/s, 2);
      guacd.write(formatHandshake(instruction, parameters));
      // Earlier input from the browser would become part of the handshake.
      socket.on("message", (message) => {
        guacd.write(message);
        if (guacd.writableLength > maxMessageBytes) {
          guacd.destroy(new Error("the browser sends too fast"));
        }
      });
      [pending, isConnected] = [rest, true];
    }
    // The browser expects whole instructions in each message.
    const end = pending.lastIndexOf(";") + 1;
    if (end > 0) await new Promise((resolve) => socket.send(pending.slice(0, end), resolve));
    pending = pending.slice(end);
    if (pending.length > maxMessageBytes) {
      throw new Error("guacd sent an instruction without an end");
    }
  }
}

async function checkSession(claims) {
  if (claims.login !== undefined && !((await loadLogins()) && isLoginCurrent(claims.login))) {
    throw new Refusal(401, "Your session has ended. Log in again.");
  }
  return checkAccess(claims);
}

/** Rejects when the user has logged out, has a new password, or may no longer use the VM. */
async function watchAccess(claims, password, signal) {
  for (;;) {
    await sleep(accessCheckIntervalMs, undefined, { signal });
    const { user } = await checkSession(claims);
    if (user.PASSWORD !== password) throw new Refusal(401, "Your password has changed.");
  }
}

async function serveConsole(socket, signal) {
  const { url, headers } = socket.upgradeReq;
  const query = new URL(url, "http://localhost").searchParams;
  const claims = redeemConsoleToken(query.get("token"), headers);
  const { userId, vmId, type } = claims;
  const { user, parameters } = await checkSession(claims);
  signal.throwIfAborted();
  await consoles.run(userId, async () => {
    const { guacamole } = load("yaml").parse(await readFile(settingsFile, "utf8"));
    const settings = completeParameters(type, parameters, query, guacamole);
    if (type === "vnc") {
      settings.password ||= await readFromBroker("password", vmId);
      Object.assign(settings, await openTunnel(vmId, signal));
    }
    await Promise.race([
      relay(socket, type, settings, signal),
      watchAccess(claims, user.PASSWORD, signal),
    ]);
  });
}

function handleConnection(socket) {
  const ended = new AbortController();
  for (const event of ["close", "error"]) {
    socket.on(event, () => {
      ended.abort();
    });
  }
  serveConsole(socket, ended.signal)
    .catch((error) => {
      if (ended.signal.aborted) return;
      log(error.message);
      const isRefusal = error instanceof Refusal;
      const reason = isRefusal
        ? [error.message, clientForbidden]
        : ["The console failed.", serverError];
      socket.send(formatInstruction("error", ...reason), () => undefined);
    })
    .finally(() => {
      ended.abort();
      socket.close();
    });
}

function replaceConsoleServer() {
  patchModule(
    "opennebula-guacamole",
    (Server) =>
      class extends Server {
        constructor(webSocketOptions, ...rest) {
          // FireEdge's own check knows only its own tokens.
          const options = { ...webSocketOptions, maxPayload: maxMessageBytes, verifyClient: null };
          super(options, ...rest);
        }

        newConnection(socket) {
          handleConnection(socket);
        }
      },
  );
}

module.exports = { replaceConsoleServer };
