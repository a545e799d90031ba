"use strict";

// Logs in to a running FireEdge, and exits with 0 if library/fireedge/guard.js has taken effect in it.
// Usage: node fireedge.js PORT PASSWORD
const { randomBytes } = require("node:crypto");
const { once } = require("node:events");
const { get } = require("node:http");

const [port, password] = process.argv.slice(2);
const origin = `http://127.0.0.1:${port}/fireedge`;

function check(isTrue, problem) {
  if (!isTrue) throw new Error(problem);
}

async function logIn() {
  const response = await fetch(`${origin}/api/auth`, {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify({ user: "oneadmin", token: password }),
  });
  // OpenNebula 7.0 returns the JWT in the body, and later versions in a cookie.
  const [cookie = ""] = (response.headers.get("set-cookie") ?? "").split(";");
  const [jwt = "", claims = ""] =
    /eyJ[\w-]+\.([\w-]+)\.[\w-]+/.exec(decodeURIComponent(cookie) + (await response.text())) ?? [];
  check(jwt !== "", `the login failed with HTTP ${response.status}`);
  check(
    /^[0-9a-f]+$/.test(JSON.parse(Buffer.from(claims, "base64url")).jti),
    "a session shows serveradmin's token",
  );
  return { cookie, authorization: `Bearer ${jwt}` };
}

async function checkRoutes(headers) {
  const { ok } = await fetch(`${origin}/api/user/update/2`, {
    method: "PUT",
    headers: { ...headers, "Content-Type": "application/json" },
    body: JSON.stringify({ template: "CANARY=1", replace: 1 }),
  });
  check(ok, "a call isn't passed on to oned");
  // FireEdge's own routes answer with 400 or 500 for an object that doesn't exist.
  for (const path of ["vm/save/9", "marketapp/export/9", "marketapp/vmimport/9"]) {
    const body = new URLSearchParams({ name: "a", resource: "vm" });
    const { status } = await fetch(`${origin}/api/${path}`, { method: "POST", headers, body });
    check(status === 404, `${path} isn't replaced`);
  }
}

async function checkConsole() {
  const headers = {
    Connection: "Upgrade",
    Upgrade: "websocket",
    "Sec-WebSocket-Key": randomBytes(16).toString("base64"),
    "Sec-WebSocket-Version": "13",
  };
  const [, socket, head] = await once(get(`${origin}/guacamole?token=00`, { headers }), "upgrade");
  const [frame] = head.length > 0 ? [head] : await once(socket, "data");
  // FireEdge's own server closes the connection without an instruction.
  check(frame.includes("5.error,"), "the console server isn't replaced");
}

logIn()
  .then(checkRoutes)
  .then(checkConsole)
  .then(
    () => process.exit(0),
    (error) => {
      process.stderr.write(`verify: ${error.message}\n`);
      process.exit(1);
    },
  );
