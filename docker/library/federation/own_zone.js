"use strict";

// FireEdge reads the addresses of all zones from the database, and calls its own one by it, too. That is the address for
// others: it leads out of the pod, or to a port that speaks no TLS there. Its own oned and HEM are beside it.
const own = process.env.OWN_ZONE;
const rpc = process.env.FIREEDGE_XMLRPC ?? "http://localhost:2633/RPC2";
let zones;

function besideIt(zone) {
  if (!zone || String(zone.id) !== own) return zone;
  return { ...zone, rpc, zeromq: "tcp://localhost:2101" };
}

Object.defineProperty(globalThis, "zones", {
  get: () => zones,
  set: (found) => {
    zones = Array.isArray(found) ? found.map(besideIt) : found;
  },
});
