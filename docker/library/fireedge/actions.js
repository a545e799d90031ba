"use strict";

// Replacements for the routes of FireEdge that run programs or read files. Each returns the response's data.
const { once } = require("node:events");
const { text } = require("node:stream/consumers");
const { pipeline } = require("node:stream/promises");
const { UserLimit, askBroker, runAsCaller, startDownload } = require("./commands");
const { Refusal, getZoneId, ownZone, readObject } = require("./oned");

// Sunstone sends an action for all selected objects at once, and doesn't retry.
const commands = new UserLimit(8, "running actions", 100);
const levels = { E: "error", W: "warning", I: "info" };

function parseId(value) {
  if (!/^\d{1,9}$/.test(value)) throw new Refusal(400, `${JSON.stringify(value)} isn't an ID.`);
  return Number(value);
}

/** Returns `--NAME=VALUE` for each option that has a value. In that form, a value can't become another option. */
function formatOptions(options) {
  return Object.entries(options)
    .filter(([, value]) => value !== undefined && value !== null && value !== "")
    .map(([name, value]) => `--${name}=${String(value)}`);
}

function parseName(value) {
  // OpenNebula's commands would read such a name as an option.
  if (!["string", "number"].includes(typeof value) || !/^[^-]/.test(value)) {
    throw new Refusal(400, 'The name is empty or starts with "-".');
  }
  return String(value);
}

/** Checks the caller's access to an object first, so that a refusal has oned's status, then runs a command on it. */
async function runOnObject({ params, query }, caller, kind, command, buildArgs) {
  const [id, zone] = [parseId(params.id), getZoneId(query)];
  const args = buildArgs(String(id));
  await readObject(caller, zone, kind, id);
  return commands.run(caller.id, () => runAsCaller(caller, zone, command, args));
}

async function saveAsTemplate(request, caller) {
  const { name, persistent } = request.body;
  const options = String(persistent) === "true" ? ["--persistent"] : [];
  return (
    await runOnObject(request, caller, "vm", "onevm", (id) => [
      "save",
      id,
      parseName(name),
      ...options,
    ])
  ).trim();
}

function importApp(request, caller) {
  const { resource, associated, marketId, vmname } = request.body;
  const kind = new Map([
    ["vm", "vm"],
    ["vm-template", "template"],
  ]).get(resource);
  if (kind === undefined) throw new Refusal(400, 'The resource must be "vm" or "vm-template".');
  const options = [
    String(associated) === "true" ? "--yes" : "--no",
    ...formatOptions({ market: marketId, vmname }),
  ];
  return runOnObject(request, caller, kind, "onemarketapp", (id) => [
    resource,
    "import",
    id,
    ...options,
  ]);
}

function exportApp(request, caller) {
  const { name, datastore, file, associated, tag, template, vmname } = request.body;
  const options = formatOptions({ datastore, "file-datastore": file, tag, template, vmname });
  if (String(associated) === "false") options.push("--no");
  return runOnObject(request, caller, "marketapp", "onemarketapp", (id) => [
    "export",
    id,
    parseName(name),
    ...options,
  ]);
}

async function downloadApp({ params, query }, caller, response) {
  const id = parseId(params.id);
  const app = await readObject(caller, getZoneId(query), "marketapp", id);
  await commands.run(caller.id, async () => {
    if (response.closed) return;
    const download = startDownload(app.SOURCE);
    response.attachment(`one-marketplaceapp-${id}`).set("Cache-Control", "no-transform");
    const [[code]] = await Promise.all([
      once(download, "close"),
      pipeline(download.stdout, response, { end: false }),
    ]);
    if (code !== 0) throw new Error(`the download of app ${id} exited with code ${code}`);
    response.end();
  });
}

async function readVmLog({ params, query }, caller) {
  const [id, zone] = [parseId(params.id), getZoneId(query)];
  await readObject(caller, zone, "vm", id);
  if (zone !== ownZone) {
    throw new Refusal(404, `The log is in zone ${zone}. Open the Sunstone of that zone.`);
  }
  const log = await commands.run(caller.id, async () => {
    const broker = askBroker("log", id, ["ignore", "pipe", "inherit"]);
    const [[code], output] = await Promise.all([once(broker, "close"), text(broker.stdout)]);
    if (code !== 0) {
      throw new Error(`the broker's request for the log of VM ${id} exited with code ${code}`);
    }
    return output;
  });
  const lines = log.split("\n").filter(Boolean);
  return {
    meta: { mode: "all", total_lines: lines.length },
    lines: lines.map((line) => ({
      level: levels[/\[(\w)\]: /.exec(line)?.[1]] ?? "debug",
      text: line,
    })),
  };
}

module.exports = { downloadApp, exportApp, importApp, parseId, readVmLog, saveAsTemplate };
