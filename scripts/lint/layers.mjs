// Enforces the import rules that contributing/architecture.md describes.
import { dirname, relative, resolve, sep } from "node:path";
import { fileURLToPath } from "node:url";

const root = resolve(dirname(fileURLToPath(import.meta.url)), "../..");

/** Shared modules of components/, lowest first. Every other directory is a feature. */
const componentLayers = [
  "pulumiErrors",
  "util",
  "pulumiInternals",
  "yaml",
  "kubeClient",
  "kubeTypes",
  "validation",
  "daemons",
  "kubernetes",
  "image",
  "workload",
  "credentials",
  "storage",
  "database",
  "network",
  "repository",
  "configuration",
  "pod",
  "backupReplication",
];

/** Libraries of cli/lib/, lowest first. */
const cliLayers = [
  "util",
  "terminal",
  "yaml",
  "args",
  "kubernetes",
  "evaluate",
  "pulumi",
  "images",
  "frontend",
  "preflight",
  "adopt",
  "plan",
];

/** Returns true if `to` is a layer below `from`. A module that isn't listed is above all layers. */
function isBelow(order, from, to) {
  return order.includes(to) && (!order.includes(from) || order.indexOf(to) < order.indexOf(from));
}

function checkComponentImport(from, to) {
  if (to[0] !== "components") return "components/ must not import from outside itself.";
  // Like the top-level files, the constructor's steps and the update guards combine all modules.
  const isInModule = from.length > 2 && !["steps", "updateGuards"].includes(from[1]);
  if (!isInModule || from[1] === to[1]) return undefined;
  if (isBelow(componentLayers, from[1], to[1])) return undefined;
  return `components/${from[1]} must not import components/${to[1]}, which isn't a lower layer.`;
}

function checkCliImport(from, to) {
  if (to[0] === "components" || to[0] === "index") return undefined;
  if (to[0] !== "cli") return `cli/ must not import ${to[0]}.`;
  if (from[1] === "lib") {
    const isAllowed = to[1] === "lib" && (from[2] === to[2] || isBelow(cliLayers, from[2], to[2]));
    return isAllowed ? undefined : `cli/lib/${from[2]} may import only lower libraries.`;
  }
  const isInCommand = from[1] === "commands" && from[2] !== "registry.ts";
  return isInCommand && to[1] !== "lib" && to[2] !== from[2]
    ? "A command must not import another command. Move shared code to cli/lib."
    : undefined;
}

/** Returns why one path must not import another, or undefined. Paths are lists of segments. */
function checkImport(from, to) {
  if (from[0] === "tests") return undefined;
  const isSameModule = from[0] === "components" && from[1] === to[1];
  if (to[0] === "components" && to.length > 2 && !isSameModule && !to[2].startsWith("index.")) {
    return `Import components/${to[1]} through its index.ts.`;
  }
  if (from[0] === "components") return checkComponentImport(from, to);
  return from[0] === "cli" ? checkCliImport(from, to) : undefined;
}

export const layers = {
  create(context) {
    const toSegments = (path) => relative(root, path).split(sep);
    const check = ({ source }) => {
      if (typeof source?.value !== "string" || !source.value.startsWith(".")) return;
      const target = resolve(dirname(context.filename), source.value);
      const message = checkImport(toSegments(context.filename), toSegments(target));
      if (message !== undefined) context.report({ node: source, message });
    };
    return {
      ImportDeclaration: check,
      ImportExpression: check,
      ExportNamedDeclaration: check,
      ExportAllDeclaration: check,
    };
  },
};
