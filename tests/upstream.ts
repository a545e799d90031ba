// Usage: tsx tests/upstream.ts CHECKOUT
// Applies our driver patches to a checkout of OpenNebula's source, and compares its routes with those that the tenant tests cover.
import { execFileSync } from "node:child_process";
import { cpSync, readdirSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { routeTables } from "./long/cluster/tenants/routeTable";
import { projectRoot } from "./support/projectFiles";
import { createTempDir } from "./support/util/tempDir";

/** The source of each part of /var/lib/one/remotes that we patch. */
const driverSources = {
  im: "im_mad/remotes",
  tm: "tm_mad",
  vmm: "vmm_mad/remotes",
  "vmm/kvm": "vmm_mad/remotes/lib/kvm",
  vgpu: "vmm_mad/remotes/kvm/vgpu",
  vnm: "vnm_mad/remotes/lib",
  datastore: "datastore_mad/remotes",
};

function listFailedPatches(source: string): string[] {
  const remotes = createTempDir();
  for (const [name, directory] of Object.entries(driverSources)) {
    cpSync(join(source, directory), join(remotes, name), {
      recursive: true,
      verbatimSymlinks: true,
    });
  }
  const script = '. "$LIBRARY/configuration/patches.sh" && patch_drivers "$0"';
  const env = { ...process.env, LIBRARY: join(projectRoot, "docker/library") };
  return execFileSync("bash", ["-c", script, remotes], { env, encoding: "utf8" })
    .split("\n")
    .filter(Boolean)
    .map((line) => `the patch ${line.replace(" ", " doesn't match ")}`);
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

function listChangedRoutes(source: string): string[] {
  const routes = {
    fireedge: listFireEdgeRoutes(join(source, "fireedge/src/server/routes/api")),
    oneflow: listSinatraRoutes(join(source, "flow/oneflow-server.rb")),
    onegate: listSinatraRoutes(join(source, "onegate/onegate-server.rb")),
  };
  const objects = { vm: 0, app: 0, market: 0, service: 0, serviceTemplate: 0, serviceVm: 0 };
  return (["fireedge", "oneflow", "onegate"] as const).flatMap((server) => {
    const known = Object.keys(routeTables[server](objects));
    return [
      ...routes[server]
        .filter((route) => !known.includes(route))
        .map((route) => `${server} has the new route ${route}`),
      ...known
        .filter((route) => !routes[server].includes(route))
        .map((route) => `${server} lacks the route ${route}`),
    ];
  });
}

const source = join(process.argv[2] ?? ".", "src");
const changes = [...listFailedPatches(source), ...listChangedRoutes(source)];
process.stdout.write(`${[...changes, `${changes.length} changes need a review.`].join("\n")}\n`);
process.exitCode = changes.length === 0 ? 0 : 1;
