"use strict";

// Sunstone's sessions. A session contains a token that serveradmin has signed, which must never reach the browser.
const { AsyncLocalStorage } = require("node:async_hooks");
const querystring = require("node:querystring");
const { patchModule } = require("./modules");

/** The user whose request is being handled, as `{ id, user, token, login }`. `user` has the form SERVERADMIN:NAME. */
const callers = new AsyncLocalStorage();

let decoded;
let checkLogin;

/** Makes each JWT that FireEdge issues a reference to a login, which has the claims. */
function replaceSessions({ startLogin, resumeLogin }) {
  patchModule("jwt-simple", (jwt) => {
    const { encode } = jwt;
    jwt.encode = (claims, ...rest) => startLogin(claims, (visible) => encode(visible, ...rest));
    jwt.decode = (text) => {
      const login = resumeLogin(text);
      const { claims } = login;
      decoded = { id: Number(claims.iss), user: claims.aud, token: claims.jti, login };
      return claims;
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

function parseCookies(headers) {
  const pairs = (headers.cookie ?? "").split(";").map((pair) => pair.trim().split(/=(.*)/s, 2));
  return Object.fromEntries(pairs.map(([name, value = ""]) => [name, querystring.unescape(value)]));
}

/**
 * Returns the user whose current session a request carries, or undefined. For downloads and events, OpenNebula 7.0
 * passes the session in the query.
 */
function findCaller(headers, { token } = {}) {
  const request = {
    headers: typeof token === "string" ? { ...headers, authorization: `Bearer ${token}` } : headers,
    cookies: parseCookies(headers),
  };
  const ignore = { status: () => ignore, json: () => ignore, locals: {} };
  let caller;
  runCheck(checkLogin, request, ignore, (found) => (caller = found));
  return caller;
}

module.exports = { callers, findCaller, parseCookies, replaceSessions, runCheck, setLoginCheck };
