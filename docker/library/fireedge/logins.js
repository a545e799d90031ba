"use strict";

// The current logins. A JWT is valid only if its hash is listed here, so requests need neither a key nor a call to oned.
const { createHash, randomBytes } = require("node:crypto");
const { reconnectCookie } = require("./console_token");
const { Refusal, callAsServer, loadZones, parseXml } = require("./oned");
const { deleteLogins, readLogins, saveLogin } = require("./store");

const maxLoginsPerUser = 100;
/** FireEdge's default, for a token that FireEdge hasn't recorded. oned enforces the token's own expiry. */
const defaultLifetimeSeconds = 3 * 3600;
const sweepIntervalMs = 10_000;

/** `{ name, claims, expiry, password }` by name, oldest first. An ended login has the expiry 0 until its document is deleted. */
const logins = new Map();
let loading;
let lastWrite = Promise.resolve();

function computeName(jwt) {
  return `sunstone-login-${createHash("sha256").update(jwt).digest("hex")}`;
}

function isCurrent({ expiry }) {
  return expiry > Date.now() / 1000;
}

function listLoginsOf(userId) {
  return [...logins.values()].filter((login) => isCurrent(login) && login.claims.iss === userId);
}

/** Returns FireEdge's own record of a user's tokens. OpenNebula 7.0 has it in `users`, and calls the expiry `time`. */
function getRecord({ aud }) {
  const records = globalThis.sessionStore ?? (globalThis.users ??= {});
  return (records[aud] ??= { tokens: [] });
}

function findToken(claims) {
  return getRecord(claims).tokens.find((entry) => entry?.token === claims.jti);
}

function endLogin(login) {
  login.expiry = 0;
  // Otherwise the user's next login would inherit this token's expiry.
  const record = getRecord(login.claims);
  record.tokens = record.tokens.filter(({ token }) => token !== login.claims.jti);
}

/** Runs writes in order, so that a deletion never overtakes the save. Logs a failure, and resolves to false for it. */
function queueWrite(action, write) {
  lastWrite = lastWrite.then(write).then(
    () => true,
    (error) => {
      process.stdout.write(`failed to ${action}: ${error.message}\n`);
      return false;
    },
  );
  return lastWrite;
}

function deleteEndedLogins() {
  const names = new Set([...logins.keys()].filter((name) => !isCurrent(logins.get(name))));
  return queueWrite("delete ended logins", async () => {
    if (names.size > 0) await deleteLogins(names);
    for (const name of names) logins.delete(name);
  });
}

/** oned lets serveradmin act as a disabled user, as one with a new password, and as a new user with a deleted user's name. */
async function endOutdatedLogins(userIds) {
  for (const userId of new Set(userIds)) {
    const current = listLoginsOf(userId);
    let user = {};
    try {
      user = parseXml(await callAsServer("user.info", Number(userId)));
    } catch (error) {
      if (error.status !== 404) throw error;
    }
    for (const login of current) {
      login.password ??= user.PASSWORD;
      if (user.ENABLED !== "1" || login.password !== user.PASSWORD) endLogin(login);
    }
  }
}

function listUserIds() {
  return [...logins.values()].filter(isCurrent).map(({ claims }) => claims.iss);
}

async function sweep() {
  try {
    await endOutdatedLogins(listUserIds());
  } catch (error) {
    process.stdout.write(`failed to check for changed users: ${error.message}\n`);
  }
  await deleteEndedLogins();
  setTimeout(() => void sweep(), sweepIntervalMs).unref();
}

async function restoreLogins() {
  for (const [name, login] of await readLogins()) logins.set(name, { ...login, name });
  await endOutdatedLogins(listUserIds());
  if ([...logins.values()].some(isCurrent)) await loadZones();
  setTimeout(() => void sweep(), sweepIntervalMs).unref();
}

/** Loads the stored logins unless that has been done, and resolves to whether they are loaded. */
function loadLogins() {
  loading ??= restoreLogins().then(
    () => true,
    (error) => {
      process.stdout.write(`failed to load the logins from oned: ${error.message}\n`);
      logins.clear();
      loading = undefined;
      return false;
    },
  );
  return loading;
}

/** Records a login that has passed all of FireEdge's checks. Returns its JWT, which lacks serveradmin's token. */
function startLogin(claims, sign) {
  const jwt = sign({ ...claims, jti: randomBytes(32).toString("hex") });
  const { expires, time } = findToken(claims) ?? {
    time: Date.now() / 1000 + defaultLifetimeSeconds,
  };
  const name = computeName(jwt);
  const login = { name, claims, expiry: expires ?? time };
  logins.set(name, login);
  for (const oldest of listLoginsOf(claims.iss).slice(0, -maxLoginsPerUser)) endLogin(oldest);
  void deleteEndedLogins();
  // A failure doesn't reject the login, because users must be able to log in to a disabled zone.
  void queueWrite("save a login, which ends at the next restart", async () => {
    await endOutdatedLogins([claims.iss]);
    await saveLogin(name, login);
  });
  return jwt;
}

/** Returns the login of a JWT, and makes FireEdge's own check accept it. Throws if there is no current login. */
function resumeLogin(jwt) {
  const login = logins.get(computeName(jwt));
  if (login === undefined || !isCurrent(login)) throw new Error("The login has ended.");
  const { claims, expiry } = login;
  if (findToken(claims) === undefined) {
    getRecord(claims).tokens.push({ token: claims.jti, expires: expiry, time: expiry });
  }
  return login;
}

function isLoginCurrent(name) {
  return isCurrent(logins.get(name) ?? { expiry: 0 });
}

/** Delays a login's response until the login is stored. */
function delayResponse(response) {
  const { end } = response;
  response.end = (...args) => {
    void lastWrite.then(() => end.apply(response, args));
    return response;
  };
}

/** Replaces FireEdge's logout, which can end another login of the same user instead. */
async function logOut(_request, { login }, response) {
  endLogin(login);
  for (const name of ["FireedgeToken", reconnectCookie]) response.clearCookie(name);
  if (await deleteEndedLogins()) return "Logout successful";
  throw new Refusal(503, "You are logged out, but OpenNebula hasn't stored the logout yet.");
}

module.exports = { delayResponse, isLoginCurrent, loadLogins, logOut, resumeLogin, startLogin };
