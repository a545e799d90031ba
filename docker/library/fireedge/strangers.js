"use strict";

// FireEdge reads a JSON body of up to 4 MB, for up to 5 minutes, before it looks at the session.
const { loadLogins } = require("./logins");
const { patchModule } = require("./modules");
const { findCaller } = require("./session");

const maxBody = "100kb";
const timeoutMs = 10_000;

/** Until the logins are loaded, every user looks like a stranger, and a 401 would make the browser log out. */
async function requireLogins(request, response, next) {
  if (!/^\/fireedge\/api\//i.test(request.path) || (await loadLogins())) next();
  else {
    const data = "OpenNebula isn't responding yet. Try again.";
    response.set("Connection", "close");
    response.status(503).json({ id: 503, message: "Service Unavailable", data });
  }
}

/** Gives a request without a session a small body, and little time to send it. */
function limitStrangers() {
  patchModule("express", (express) => {
    const { json, urlencoded } = express;
    express.json = (options) => {
      const [forUser, forStranger] = [json(options), json({ ...options, limit: maxBody })];
      return (request, ...rest) => (request.isStranger ? forStranger : forUser)(request, ...rest);
    };
    // This parser comes first, and its own limit is small.
    express.urlencoded = (options) => {
      const parse = urlencoded(options);
      const classify = (request, ...rest) => {
        const hasBody =
          "content-length" in request.headers || "transfer-encoding" in request.headers;
        request.isStranger = hasBody && findCaller(request.headers) === undefined;
        if (request.isStranger) {
          setTimeout(() => request.complete || request.destroy(), timeoutMs).unref();
        }
        parse(request, ...rest);
      };
      return [requireLogins, classify];
    };
  });
}

module.exports = { limitStrangers };
