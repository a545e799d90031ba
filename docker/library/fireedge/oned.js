"use strict";

// Calls to oned on behalf of a user.
const { createCipheriv, createHash } = require("node:crypto");
const { readFileSync } = require("node:fs");
const { load, patchModule } = require("./modules");
const { callers } = require("./session");

const ownZone = process.env.OWN_ZONE ?? "0";
// The image build selects a free port.
const localEndpoint = process.env.FIREEDGE_XMLRPC ?? "http://127.0.0.1:2633/RPC2";

// Sunstone's forms need some of oned's configuration, and FireEdge passes on only those keys.
const serverAdminMethods = ["one.system.config"];

/** HTTP statuses for oned's error codes: authentication, authorization, and an object that doesn't exist. */
const statuses = { 0x100: 401, 0x200: 403, 0x400: 404 };

/** An error that a user may see, with its HTTP status. */
class Refusal extends Error {
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

function formatLogin({ user, token }) {
  return `${user}:${token}`;
}

/** Replaces the login in every call that FireEdge makes during a user's request. Several routes would use serveradmin's. */
function actAsCaller() {
  patchModule("xmlrpc/lib/client", ({ prototype }) => {
    const { methodCall } = prototype;
    prototype.methodCall = function (method, [login, ...values], callback) {
      const caller = serverAdminMethods.includes(method) ? undefined : callers.getStore();
      return methodCall.call(
        this,
        method,
        [caller ? formatLogin(caller) : login, ...values],
        callback,
      );
    };
  });
}

/** Returns a caller that acts as the user with this name for a minute. */
function impersonate(name) {
  const file = readFileSync(`${process.env.HOME}/.one/sunstone_auth`, "utf8");
  const [server, password] = file.trim().split(/:(.*)/, 2);
  const key = createHash("sha256").update(password).digest("hex").slice(0, 32);
  const cipher = createCipheriv("aes-256-cbc", key, key.slice(0, 16));
  const user = `${server}:${name}`;
  const expiry = Math.floor(Date.now() / 1000) + 60;
  return {
    user,
    token: Buffer.concat([cipher.update(`${user}:${expiry}`), cipher.final()]).toString("base64"),
  };
}

/** Returns the ID of the zone that a request's query selects. */
function getZoneId({ zone }) {
  return /^\d+$/.test(zone) ? String(Number(zone)) : ownZone;
}

function getEndpoint(zone) {
  const endpoint =
    zone === ownZone ? localEndpoint : globalThis.zones?.find(({ id }) => String(id) === zone)?.rpc;
  if (!endpoint) throw new Refusal(400, `Zone ${zone} doesn't exist.`);
  return endpoint;
}

function parseXml(text) {
  const parser = load("fast-xml-parser");
  // OpenNebula 7.0 has version 3 of the parser.
  if (!parser.XMLParser) return parser.parse(text, { parseNodeValue: false });
  return new parser.XMLParser({ parseTagValue: false }).parse(text);
}

/** Reads an object, such as a "vm" or "marketapp", as the caller. Rejects with oned's refusal. */
function readObject(caller, zone, kind, id) {
  return new Promise((resolve, reject) => {
    const endpoint = getEndpoint(zone);
    const xmlrpc = load("xmlrpc");
    const client = endpoint.startsWith("https:")
      ? xmlrpc.createSecureClient(endpoint)
      : xmlrpc.createClient(endpoint);
    client.methodCall(`one.${kind}.info`, [formatLogin(caller), id, true], (error, answer) => {
      if (error) reject(error);
      else resolve(answer);
    });
  }).then(([isSuccess, text, code]) => {
    if (!isSuccess) throw new Refusal(statuses[code] ?? 400, text);
    return Object.values(parseXml(text))[0];
  });
}

module.exports = {
  Refusal,
  actAsCaller,
  formatLogin,
  getEndpoint,
  getZoneId,
  impersonate,
  ownZone,
  readObject,
};
