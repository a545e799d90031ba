"use strict";

// Guards each route of FireEdge's API as FireEdge registers it.
const { STATUS_CODES } = require("node:http");
const { downloadApp, exportApp, importApp, readVmLog, saveAsTemplate } = require("./actions");
const { issueConsoleToken } = require("./console_token");
const { listHosts, readCluster } = require("./inventory");
const { delayResponse, logOut } = require("./logins");
const { patchModule } = require("./modules");
const { Refusal } = require("./oned");
const { callers, findCaller, runCheck, setLoginCheck } = require("./session");
const { receiveUpload } = require("./uploads");

/** An action's result that leaves the request to FireEdge. */
const original = Symbol("original");

function refuseFiles() {
  throw new Refusal(501, "This front-end doesn't store users' files. Upload an image instead.");
}

/** FireEdge would connect straight to the host, where a console listens only on the loopback. */
function refuseSpice() {
  throw new Refusal(501, "This front-end has no SPICE console. Set the VM's graphics to VNC.");
}

const replacements = {
  "post /vm/:id/spice": refuseSpice,
  "post /auth/logout": logOut,
  "post /vm/save/:id": saveAsTemplate,
  "get /vm/:id/logs": readVmLog,
  "get /vm/:id/guacamole/:type": (request, caller, response) =>
    // A connection file for a desktop client contains only what the caller can read.
    request.query.download ? original : issueConsoleToken(request, caller, response),
  "post /image/upload": receiveUpload,
  "get /hostpool/admininfo": listHosts,
  "get /cluster/admininfo/:id": readCluster,
  "post /marketapp/vmimport/:id": importApp,
  "post /marketapp/export/:id": exportApp,
  "get /marketapp/download/:id": downloadApp,
  // Sunstone doesn't use these, and they have no quota.
  "get /files/show": refuseFiles,
  ...Object.fromEntries(
    ["get", "post", "put", "delete"].map((method) => [`${method} /files`, refuseFiles]),
  ),
};

/** A route that requires a login in every version of FireEdge. */
const loginRoute = "post /vm/save/:id";

/** Error codes of a call that oned didn't answer. */
const outageCodes = ["ABORT_ERR", "ECONNREFUSED", "ECONNRESET"];

function respond(response, status, data) {
  response.status(status).json({ id: status, message: STATUS_CODES[status], data });
}

function reportFailure(route, error, response) {
  const isRefusal = error instanceof Refusal;
  if (!isRefusal) process.stdout.write(`${route} failed: ${error.message}\n`);
  // A client must not take half a download for the whole file.
  if (response.headersSent) response.destroy();
  else if (isRefusal) respond(response, error.status, error.message);
  else respond(response, outageCodes.includes(error.code) ? 503 : 500, "See the log of FireEdge.");
}

/** Rejects a parameter that would leave the directory of a file that a route reads. */
function rejectTraversal({ params, query }) {
  if (/[/"]\.\.[/"]/.test(JSON.stringify([params, query]))) {
    throw new Refusal(400, 'A parameter contains "..".');
  }
}

/** Removes the session's token from JSON responses, in which a failed request to another service may quote it. */
function maskToken(response, { token }) {
  const { send } = response;
  response.send = (body) =>
    send.call(response, typeof body === "string" ? body.replaceAll(token, "***") : body);
}

/** The routes for hosts and clusters report an unreachable oned as 401, which makes the browser log out. */
function correctOutageStatus(response) {
  const { status } = response;
  response.status = (code) => status.call(response, code === 401 ? 503 : code);
}

async function handle(route, request, response, caller, next) {
  rejectTraversal(request);
  if (route.startsWith("post /auth")) delayResponse(response);
  if (/ \/(host|cluster)/.test(route)) correctOutageStatus(response);
  const action = replacements[route];
  if (action === undefined) return next();
  const user = caller ?? findCaller(request.headers, request.query);
  if (user === undefined) throw new Refusal(401, "Log in first.");
  const data = await action(request, user, response);
  if (data === original) next();
  else if (!response.headersSent) respond(response, 200, data);
  return undefined;
}

/** Wraps a route's session check, so that the rest of the route runs as the caller or is replaced. */
function guardCheck(route, check) {
  if (route === loginRoute) setLoginCheck(check);
  return (request, response, next) => {
    runCheck(check, request, response, (caller) => {
      if (caller !== undefined) maskToken(response, caller);
      callers.run(caller, () => {
        handle(route, request, response, caller, next).catch((error) => {
          reportFailure(route, error, response);
        });
      });
    });
  };
}

function guardRoutes() {
  patchModule("express", ({ Router }) => {
    for (const method of ["get", "post", "put", "patch", "delete"]) {
      const register = Router[method];
      Router[method] = function (path, check, ...rest) {
        // An API route has a session check, an action and a responder. Pages have one handler.
        const route = `${method} ${String(path).replace(/\/$/, "")}`;
        return register.call(
          this,
          path,
          rest.length === 0 ? check : guardCheck(route, check),
          ...rest,
        );
      };
    }
  });
}

module.exports = { guardRoutes };
