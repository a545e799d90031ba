import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { componentType, packageRoot } from "../../../components/util";
import {
  getArgsSpec,
  type ObjectSpec,
  resolveTypeRef,
  type TypeSpec,
} from "../../../components/validation/schema";

// These are passed to the pod spec as part of a spread object, so no code names them.
const passedThrough = ["priorityClassName"];

// These files declare the inputs, which doesn't count as using them.
const declarationFiles = ["args.ts", "resolve.ts"].map((name) => join("components", name));

function readSources(directory: string): string {
  return readdirSync(join(packageRoot(), directory), { recursive: true, encoding: "utf8" })
    .map((name) => join(directory, name))
    .filter(
      (name) => !declarationFiles.includes(name) && statSync(join(packageRoot(), name)).isFile(),
    )
    .map((name) => readFileSync(join(packageRoot(), name), "utf8"))
    .join("\n");
}

/**
 * Collects the identifiers that code reads. A name followed by a colon only declares a property, a default or a rule.
 */
function collectUsedIdentifiers(): ReadonlySet<string> {
  const code = readSources("components").replace(/\/\*[^]*?\*\/|^\s*\/\/.*$/gm, "");
  const image = readSources("docker").match(/\w+/g) ?? [];
  return new Set([...(code.match(/\b\w+\b(?!\??:)/g) ?? []), ...image]);
}

/** Lists the paths of all inputs that this package declares, such as "backup.schedule". */
function listInputPaths({ properties = {} }: ObjectSpec, parent: string, seen: string[]): string[] {
  return Object.entries(properties).flatMap(([name, spec]) => {
    const path = parent === "" ? name : `${parent}.${name}`;
    const reference = findTypeRef(spec);
    // Kubernetes types are passed through unchanged.
    if (!reference?.includes(componentType.split(":")[0] ?? "") || seen.includes(reference)) {
      return [path];
    }
    return [path, ...listInputPaths(resolveTypeRef(reference) ?? {}, path, [...seen, reference])];
  });
}

function findTypeRef(spec: TypeSpec | undefined): string | undefined {
  if (spec === undefined) return undefined;
  return spec.$ref ?? findTypeRef(spec.items ?? spec.additionalProperties);
}

it("every input is read by the component or the image", () => {
  const read = collectUsedIdentifiers();
  const paths = listInputPaths(getArgsSpec(), "", []).filter(
    (path) => !/^scheduling\.affinity|^pod\..*\.(csi|ports|valueFrom)\./.test(path),
  );
  const unread = paths.filter((path) => {
    const name = path.split(".").at(-1) ?? "";
    return !read.has(name) && !passedThrough.includes(name);
  });
  expect(paths).to.include("backup.schedule");
  expect(
    unread,
    "No code in components/ or docker/ reads these inputs. See CONTRIBUTING.md.",
  ).to.deep.equal([]);
});
