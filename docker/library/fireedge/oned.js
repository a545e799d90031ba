"use strict";

// Calls to oned on behalf of a user.
const childProcess = require("node:child_process");
const { readFileSync } = require("node:fs");
const { promisify } = require("node:util");
const { load, patchModule } = require("./modules");
const { callers } = require("./session");

const ownZone = process.env.OWN_ZONE ?? "0";
// The image build selects a free port.
const localEndpoint = process.env.FIREEDGE_XMLRPC ?? "http://127.0.0.1:2633/RPC2";
const serverTimeoutMs = 15_000;
const serverLoginFile = `${process.env.HOME}/.one/sunstone_auth`;
const cipherClass = "/usr/lib/one/ruby/opennebula/server_cipher_auth.rb";
const execFile = promisify(childProcess.execFile);

let impersonations = {};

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

/** Returns serveradmin's login as NAME:PASSWORD. Each zone of a federation has its own account. */
function readServerLogin() {
  return readFileSync(serverLoginFile, "utf8").trim();
}

/** Resolves to a caller that acts as the user with this name. OpenNebula's own class makes the token, whose cipher depends on the release. */
function impersonate(name) {
  // oned starts a process to verify each new token, so a token changes only once an hour.
  const expiry = (Math.floor(Date.now() / 3_600_000) + 2) * 3600;
  const key = `${expiry} ${readServerLogin()}`;
  if (impersonations.key !== key) impersonations = { key, byName: new Map() };
  const { byName } = impersonations;
  if (!byName.has(name)) {
    const created = createCaller(name, expiry);
    byName.set(name, created);
    created.catch(() => byName.delete(name));
  }
  return byName.get(name);
}

async function createCaller(name, expiry) {
  const script =
    "print OpenNebula::ServerCipherAuth.new_client.login_token(Integer(ARGV[0]), ARGV[1])";
  const args = ["-r", cipherClass, "-e", script, String(expiry), name];
  const env = { ...process.env, ONE_CIPHER_AUTH: serverLoginFile };
  const [user, token] = (await execFile("ruby", args, { env })).stdout.split(/:([^:]*)$/, 2);
  return { user, token };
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

/** Returns the contents of the root element. */
function parseXml(text) {
  const parser = load("fast-xml-parser");
  // OpenNebula 7.0 has version 3 of the parser.
  const document = parser.XMLParser
    ? new parser.XMLParser({ parseTagValue: false }).parse(text)
    : parser.parse(text, { parseNodeValue: false });
  return Object.values(document)[0];
}

/** Calls a method, such as "vm.info", as the caller. Rejects with oned's refusal. */
async function callOned(caller, zone, method, values, signal) {
  const endpoint = getEndpoint(zone);
  const xmlrpc = load("xmlrpc");
  const client = endpoint.startsWith("https:")
    ? xmlrpc.createSecureClient(endpoint)
    : xmlrpc.createClient(endpoint);
  client.options.signal = signal;
  const [isSuccess, result, code] = await new Promise((resolve, reject) => {
    client.methodCall(`one.${method}`, [formatLogin(caller), ...values], (error, answer) => {
      if (error) reject(error);
      else resolve(answer);
    });
  });
  if (!isSuccess) throw new Refusal(statuses[code] ?? 400, result);
  return result;
}

/** Reads an object, such as a "vm" or "marketapp", as the caller. Rejects with oned's refusal. */
async function readObject(caller, zone, kind, id) {
  return parseXml(await callOned(caller, zone, `${kind}.info`, [id, true]));
}

/** Calls a method of a zone as serveradmin, even during a user's request. */
async function callZoneAsServer(zone, method, ...values) {
  const server = await impersonate(readServerLogin().split(":")[0]);
  const signal = AbortSignal.timeout(serverTimeoutMs);
  return callers.run(server, () => callOned(server, zone, method, values, signal));
}

/** Calls a method of this zone as serveradmin. */
function callAsServer(method, ...values) {
  return callZoneAsServer(ownZone, method, ...values);
}

/** Gives FireEdge the addresses of a federation's zones, which it reads only when a user logs in. */
async function loadZones() {
  const { ZONE } = parseXml(await callAsServer("zonepool.info"));
  globalThis.zones = [ZONE].flat().map(({ ID, NAME, TEMPLATE }) => {
    const { ENDPOINT: rpc = "", FIREEDGE_ENDPOINT: fireedge } = TEMPLATE;
    const host = URL.canParse(rpc) ? new URL(rpc).hostname : "";
    return { id: ID, name: NAME, rpc, zeromq: `tcp://${host}:2101`, fireedge };
  });
}

module.exports = {
  Refusal,
  actAsCaller,
  callAsServer,
  callOned,
  callZoneAsServer,
  formatLogin,
  getEndpoint,
  getZoneId,
  impersonate,
  loadZones,
  ownZone,
  parseXml,
  readObject,
  readServerLogin,
};
