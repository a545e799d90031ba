"use strict";

// A console token names a user and a VM, and nothing about the connection.
const { parseId } = require("./actions");
const { buildParameters } = require("./console_parameters");
const { Refusal, getZoneId, impersonate, ownZone, readObject } = require("./oned");
const { seal, unseal } = require("./seal");
const { findCaller, parseCookies } = require("./session");

const lifetimeMs = 60_000;
const reconnectCookie = "ConsoleReconnect";

async function readConnection(caller, zone, vmId, type) {
  const [user, vm] = await Promise.all([
    readObject(caller, zone, "user", -1),
    readObject(caller, zone, "vm", vmId),
  ]);
  return { user, parameters: buildParameters(type, vm, user) };
}

/** Identifies the browser to a console server that won't get its session: in OpenNebula 7.0, or in another zone. */
function setReconnectCookie({ id, login }, response) {
  response.cookie(reconnectCookie, seal("reconnect", { userId: id, expiry: login.expiry * 1000 }), {
    httpOnly: true,
    sameSite: "strict",
  });
}

async function issueConsoleToken(request, caller, response) {
  const { headers, params, query } = request;
  const [vmId, zone, type] = [parseId(params.id), getZoneId(query), params.type.toLowerCase()];
  const { user } = await readConnection(caller, zone, vmId, type);
  const needsCookie = zone !== ownZone || findCaller({ cookie: headers.cookie }) === undefined;
  if (needsCookie) setReconnectCookie(caller, response);
  return seal("console", {
    needsCookie,
    // Another zone doesn't know this zone's logins.
    login: zone === ownZone ? caller.login.name : undefined,
    userId: Number(user.ID),
    name: user.NAME,
    vmId,
    zone,
    type,
    expiry: Date.now() + lifetimeMs,
  });
}

function readToken(purpose, token) {
  try {
    return unseal(purpose, token);
  } catch {
    throw new Refusal(401, "The console token is invalid. Open the console again.");
  }
}

function isBrowserOf({ userId, needsCookie }, headers) {
  const cookie = parseCookies(headers)[reconnectCookie];
  if (!needsCookie || cookie === undefined) return findCaller(headers)?.id === userId;
  const browser = readToken("reconnect", cookie);
  return browser.userId === userId && browser.expiry > Date.now();
}

/** Asks oned whether a token's user still has access, and returns that user and guacd's settings. */
async function checkAccess({ userId, name, vmId, zone, type }) {
  const { user, parameters } = await readConnection(await impersonate(name), zone, vmId, type);
  // oned lets serveradmin act as a disabled user, and another user may have taken the name.
  if (Number(user.ID) !== userId || user.ENABLED !== "1") {
    throw new Refusal(403, `User ${userId} is deleted or disabled.`);
  }
  return { user, parameters };
}

/** Returns a token's claims, with the login that the console belongs to. */
function redeemConsoleToken(token, headers) {
  const claims = readToken("console", token);
  const { userId, zone, expiry } = claims;
  // Sunstone's Reconnect button sends the old token. The user's session could get a new one anyway.
  if (Date.now() > expiry && !isBrowserOf(claims, headers)) {
    throw new Refusal(401, "The console token has expired. Open the console again.");
  }
  if (zone !== ownZone) throw new Refusal(403, `The console token is for zone ${zone}.`);
  const caller = findCaller(headers);
  return caller?.id === userId ? { ...claims, login: caller.login.name } : claims;
}

module.exports = { checkAccess, issueConsoleToken, reconnectCookie, redeemConsoleToken };
