// Finds the installed routes, creates the objects that they act on, and calls them.
import { callAsOneadmin } from "../../../image/support/xmlRpc";
import type { Answer, Server, TenantCloud, User } from "./cloud";
import type { Objects, Route } from "./routeTable";

/** Starts the installed FireEdge, and prints its API's routes instead of listening. */
const routeLister = `const { Router } = require("module").createRequire(process.argv[1])("express");
for (const method of ["all", "get", "post", "put", "patch", "delete"]) {
  const register = Router[method];
  Router[method] = function (path, ...handlers) {
    if (handlers.length > 1) console.log("route", method, path);
    return register.call(this, path, ...handlers);
  };
}
require("net").Server.prototype.listen = () => process.exit(0);`;

/** The template of a small VM. */
export const small = "CPU=0.01\nMEMORY=8\nGRAPHICS=[TYPE=VNC]\nCONTEXT=[TOKEN=YES]\n";

/** Creates alice's objects, except for the service. */
export async function createObjects(cloud: TenantCloud): Promise<Objects> {
  const market = Number(await cloud.frontEnd.run("onemarket list -f NAME=own -l ID --no-header"));
  await cloud.create("alice", "template.allocate", `NAME=small\n${small}`);
  const image = await cloud.create(
    "alice",
    "image.allocate",
    "NAME=disk\nTYPE=DATABLOCK\nSIZE=1",
    1,
  );
  await cloud.waitFor("image", image, "STATE", /^1$/);
  const app = await cloud.create(
    "alice",
    "marketapp.allocate",
    `NAME=app\nTYPE=IMAGE\nORIGIN_ID=${image}`,
    market,
  );
  await cloud.waitFor("marketapp", app, "STATE", /^1$/);
  await callAsOneadmin(cloud.frontEnd, "marketapp.chmod", app, 1, 1, 0, 0, 0, 0, 0, 0, 0);
  const vm = await cloud.create(
    "alice",
    "template.instantiate",
    0,
    "",
    false,
    `DISK=[IMAGE_ID=${image}]`,
    false,
  );
  await cloud.waitFor("vm", vm, "LCM_STATE", /^3$/);
  await cloud.create("alice", "vm.action", "poweroff-hard", vm);
  await cloud.waitFor("vm", vm, "STATE", /^8$/);
  return { vm, app, market, service: -1, serviceTemplate: -1, serviceVm: -1 };
}

export async function listRoutes(
  cloud: Pick<TenantCloud, "runIn">,
  server: Server,
): Promise<string[]> {
  if (server !== "fireedge") {
    const source = await cloud.runIn(server, `cat /usr/lib/one/${server}/${server}-server.rb`);
    return [...source.matchAll(/^(get|post|put|patch|delete)[ (]+['"](.*?)['"]/gm)].map(
      ([, method, path]) => `${method} ${path}`,
    );
  }
  const output = await cloud.runIn(
    server,
    "cat >/tmp/list.js && node -r /tmp/list.js /usr/lib/one/fireedge/dist/index.js",
    routeLister,
  );
  return [...new Set(output.match(/(?<=^route ).*/gm))];
}

export function callRoute(
  cloud: TenantCloud,
  user: User | undefined,
  server: Server,
  key: string,
  { id = 0, query = "", body }: Route,
): Promise<Answer> {
  const [method = "", pattern = ""] = key.split(" ");
  const values: Record<string, string | number> = {
    id,
    type: "vnc",
    role: "web",
    role_name: "web",
  };
  const path = pattern.replaceAll(/:(\w+)\??/g, (_, name: string) => String(values[name] ?? 99));
  return cloud
    .send(user, server, method, path + query, body)
    .catch((error: unknown) => ({ status: 999, text: String(error) }));
}
