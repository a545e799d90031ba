"use strict";

// FireEdge logs each call of oned with its arguments and the answer, so a new password would be in the log as it was
// typed, beside hashes of others. After 5 MB, FireEdge begins a new file, and nothing deletes the old one. So its log
// gets only the names of the calls, and always goes to the container's output.
const { createRequire } = require("node:module");
const { Writable } = require("node:stream");

// Some texts end with a newline already.
const withoutSecrets = (text) => `${text.trimEnd().replace(/( worker: \S+), \[.*/s, "$1")}\n`;

const output = new Writable({
  write(text, _, done) {
    process.stdout.write(withoutSecrets(String(text)), done);
  },
});

function replaceFile({ transports }) {
  class Output extends transports.Stream {
    constructor({ level, ...options }) {
      // Winston has no level of that name, and logs nothing then.
      super({ ...options, level: level === "warm" ? "warn" : level, stream: output });
    }
  }
  Object.defineProperty(transports, "File", { value: Output });
}

// FireEdge starts a process for each call, with this file too.
if (process.send === undefined) {
  try {
    replaceFile(createRequire(process.argv[1])("winston"));
  } catch (error) {
    // Sunstone must start all the same.
    process.stdout.write(
      `Failed to filter FireEdge's log, so it may contain passwords: ${error.message}\n`,
    );
  }
}
