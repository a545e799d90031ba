"use strict";

// Preloaded into FireEdge, so that each request gets only what oned allows its user. See README.md.
const { denyCommands } = require("./commands");
const { replaceConsoleServer } = require("./console_server");
const { filterEvents } = require("./events");
const logins = require("./logins");
const { actAsCaller } = require("./oned");
const { guardRoutes } = require("./routes");
const { replaceSessions } = require("./session");
const { limitStrangers } = require("./strangers");
const { interceptUploadSettings } = require("./uploads");

// FireEdge starts a process for each API call, with this file too. That process only passes the call on to oned.
if (process.send === undefined) {
  replaceSessions(logins);
  limitStrangers();
  guardRoutes();
  interceptUploadSettings();
  actAsCaller();
  denyCommands();
  filterEvents();
  replaceConsoleServer();
}
