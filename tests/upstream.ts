// Usage: tsx tests/upstream.ts CHECKOUT
// Applies our changes to a checkout of OpenNebula's source, and compares its routes with those that the tenant tests cover.
import { spawnSync } from "node:child_process";
import { cpSync, readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { routeTables } from "./long/cluster/tenants/routeTable";
import { projectRoot } from "./support/projectFiles";
import { createTempDir, TempDir } from "./support/util/tempDir";

/** These targets need a compiler, so empty files take their place. */
const compiledFiles = ["bin/oned", "lib/one/mads/onemonitord", "lib/one/fireedge/dist/index.js"];

/** Returns a line for each change that no longer fits. */
function listFailedChanges(checkout: string): string[] {
  const root = new TempDir(createTempDir());
  // The script fails for the compiled files, after it has copied the others.
  spawnSync("./install.sh", { cwd: checkout, env: { ...process.env, DESTDIR: root.path } });
  for (const file of compiledFiles) root.write(`usr/${file}`, "");
  for (const part of ["library", "caretaker"]) {
    cpSync(join(projectRoot, "docker", part), root.resolve("library"), { recursive: true });
  }
  const args = ["library/changes/apply.rb", "var/lib/one/remotes", "changed", root.path];
  const { stdout, stderr, error } = spawnSync("ruby", args, { cwd: root.path, encoding: "utf8" });
  if (error) throw error;
  const tolerated = stdout.replaceAll(/^(\S+) /gm, "the change $1 doesn't match ");
  return (stderr + tolerated).split("\n").filter(Boolean);
}

function listSinatraRoutes(file: string): string[] {
  const matches = readFileSync(file, "utf8").matchAll(
    /^(get|post|put|patch|delete)[ (]+['"](.*?)['"]/gm,
  );
  return [...matches].map(([, method, path]) => `${method} ${path}`);
}

function listFireEdgeRoutes(directory: string): string[] {
  const files = readdirSync(directory, { recursive: true, encoding: "utf8" });
  return files
    .filter((file) => basename(file) === "routes.js")
    .flatMap((file) => {
      const text = readFileSync(join(directory, file), "utf8");
      const expand = (_: string, name: string) =>
        new RegExp(`const ${name} = '(.*)'`).exec(text)?.[1] ?? name;
      return [...text.matchAll(/\bpath: [`'](.*)[`'],[^]*?httpMethod: (\w+)/g)].map(
        ([, path = "", method = ""]) =>
          `${method.toLowerCase()} ${path.replaceAll(/\$\{(\w+)\}/g, expand)}`,
      );
    });
}

function listNewRoutes(source: string): string[] {
  const routes = {
    fireedge: listFireEdgeRoutes(join(source, "fireedge/src/server/routes/api")),
    oneflow: listSinatraRoutes(join(source, "flow/oneflow-server.rb")),
    onegate: listSinatraRoutes(join(source, "onegate/onegate-server.rb")),
  };
  const objects = { vm: 0, app: 0, market: 0, service: 0, serviceTemplate: 0, serviceVm: 0 };
  return (["fireedge", "oneflow", "onegate"] as const).flatMap((server) => {
    const known = Object.keys(routeTables[server](objects));
    return routes[server]
      .filter((route) => !known.includes(route))
      .map((route) => `${server} has the new route ${route}`);
  });
}

const checkout = process.argv[2] ?? ".";
const changes = [...listFailedChanges(checkout), ...listNewRoutes(join(checkout, "src"))];
process.stdout.write(`${[...changes, `${changes.length} changes need a review.`].join("\n")}\n`);
process.exitCode = changes.length === 0 ? 0 : 1;
