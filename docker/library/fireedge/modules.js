"use strict";

const { createRequire } = require("node:module");

const load = createRequire(process.argv[1]);

/** Calls `change` with one of FireEdge's modules before FireEdge loads it. A result replaces the module. */
function patchModule(name, change) {
  let file;
  try {
    file = load.resolve(name);
  } catch {
    // FireEdge can't use a module that it doesn't have, so there is nothing to guard.
    return;
  }
  const exports = load(file);
  load.cache[file].exports = change(exports) ?? exports;
}

module.exports = { load, patchModule };
