"use strict";

// Sunstone's sessions. A session contains a token that serveradmin has signed, which must never reach the browser.
const { AsyncLocalStorage } = require("node:async_hooks");
const querystring = require("node:querystring");
const { patchModule } = require("./modules");
const { seal, unseal } = require("./seal");

/** The user whose request is being handled, as `{ id, user, token }`. `user` has the form SERVERADMIN:NAME. */
const callers = new AsyncLocalStorage();

let decoded;
let checkLogin;

/** Encrypts the token inside each JWT that FireEdge issues. */
function sealSessions() {
  patchModule("jwt-simple", (jwt) => {
    const { encode, decode } = jwt;
    jwt.encode = (claims, ...rest) =>
      encode({ ...claims, jti: seal("session", claims.jti) }, ...rest);
    jwt.decode = (...args) => {
      const claims = decode(...args);
      const token = unseal("session", claims.jti);
      decoded = { id: Number(claims.iss), user: claims.aud, token };
      return { ...claims, jti: token };
    };
  });
}

/** Runs FireEdge's synchronous session check for a route. If it passes, calls `next` with the caller, if there is one. */
function runCheck(check, request, response, next) {
  decoded = undefined;
  check(request, response, () => next(decoded));
}

/** Remembers the session check of a route that requires a login, for `findCaller`. */
function setLoginCheck(check) {
  checkLogin = check;
}

/** Returns the user whose current session these HTTP headers carry, or undefined. */
function findCaller(headers) {
  const pairs = (headers.cookie ?? "").split(";").map((pair) => pair.trim().split(/=(.*)/s, 2));
  const cookies = Object.fromEntries(
    pairs.map(([name, value = ""]) => [name, querystring.unescape(value)]),
  );
  const ignore = { status: () => ignore, json: () => ignore, locals: {} };
  let caller;
  runCheck(checkLogin, { headers, cookies }, ignore, (found) => (caller = found));
  return caller;
}

module.exports = { callers, findCaller, runCheck, sealSessions, setLoginCheck };
