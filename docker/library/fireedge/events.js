"use strict";

// FireEdge forwards oned's state changes to browsers without asking whether the user may see the object.
const { patchModule } = require("./modules");
const { Refusal, getZoneId, readObject } = require("./oned");
const { findCaller } = require("./session");

const kinds = new Map([
  ["VM", "vm"],
  ["HOST", "host"],
  ["IMAGE", "image"],
  ["NET", "vn"],
]);
const decisionLifetimeMs = 30_000;

/** For each socket: the last pending event, which keeps their order, and oned's recent decisions by object. */
const states = new WeakMap();

async function maySee({ headers, query }, kind, id) {
  const caller = findCaller(headers, query);
  if (caller === undefined || kind === undefined) return false;
  try {
    await readObject(caller, getZoneId(query), kind, id);
    return true;
  } catch (error) {
    if (!(error instanceof Refusal)) {
      process.stdout.write(`failed to check access to ${kind} ${id}: ${error.message}\n`);
    }
    return false;
  }
}

function decide(socket, decisions, { HOOK_OBJECT: object, RESOURCE_ID: id } = {}) {
  const key = `${object} ${id}`;
  if (!decisions.has(key)) {
    decisions.set(key, maySee(socket.handshake, kinds.get(object), Number(id)));
    setTimeout(() => decisions.delete(key), decisionLifetimeMs).unref();
  }
  return decisions.get(key);
}

function filterEvents() {
  patchModule("socket.io", ({ Socket: { prototype } }) => {
    const { emit } = prototype;
    prototype.emit = function (name, event, ...rest) {
      const state = states.get(this) ?? { last: Promise.resolve(), decisions: new Map() };
      states.set(this, state);
      const decision = decide(this, state.decisions, event?.data?.HOOK_MESSAGE);
      state.last = state.last.then(
        async () => (await decision) && emit.call(this, name, event, ...rest),
      );
      return true;
    };
  });
}

module.exports = { filterEvents };
