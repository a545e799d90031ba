import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { componentType, packageRoot } from "../../../components/util";
import {
  argsSpec,
  type ObjectSpec,
  referredType,
  type TypeSpec,
} from "../../../components/validation/schema";

// The pod's specification takes them whole, by Kubernetes' names.
const handedOn = ["priorityClassName"];

// They say which arguments there are, and use none.
const lists = ["args.ts", "resolve.ts"].map((name) => join("components", name));

function textsBelow(folder: string): string {
  return readdirSync(join(packageRoot(), folder), { recursive: true, encoding: "utf8" })
    .map((name) => join(folder, name))
    .filter((name) => !lists.includes(name) && statSync(join(packageRoot(), name)).isFile())
    .map((name) => readFileSync(join(packageRoot(), name), "utf8"))
    .join("\n");
}

/** Words that code reads. A name with a colon only declares a property, gives it a default or a rule. */
function wordsRead(): ReadonlySet<string> {
  const code = textsBelow("components").replace(/\/\*[^]*?\*\/|^\s*\/\/.*$/gm, "");
  const image = textsBelow("docker").match(/\w+/g) ?? [];
  return new Set([...(code.match(/\b\w+\b(?!\??:)/g) ?? []), ...image]);
}

/** Paths of all arguments of the package's own types, such as "backup.schedule". */
function pathsIn({ properties = {} }: ObjectSpec, above: string, seen: string[]): string[] {
  return Object.entries(properties).flatMap(([name, spec]) => {
    const path = above === "" ? name : `${above}.${name}`;
    const reference = referenceIn(spec);
    // Types of Kubernetes are handed on as they are.
    if (!reference?.includes(componentType.split(":")[0] ?? "") || seen.includes(reference)) {
      return [path];
    }
    return [path, ...pathsIn(referredType(reference) ?? {}, path, [...seen, reference])];
  });
}

function referenceIn(spec: TypeSpec | undefined): string | undefined {
  if (spec === undefined) return undefined;
  return spec.$ref ?? referenceIn(spec.items ?? spec.additionalProperties);
}

it("each argument is read by something, and does nothing in silence", () => {
  const read = wordsRead();
  const paths = pathsIn(argsSpec(), "", []).filter(
    (path) => !path.startsWith("scheduling.affinity"),
  );
  const unread = paths.filter((path) => {
    const name = path.split(".").at(-1) ?? "";
    return !read.has(name) && !handedOn.includes(name);
  });
  expect(paths).to.include("backup.schedule");
  expect(
    unread,
    'nothing below components/ or docker/ reads them; see "Where something new goes" in CONTRIBUTING.md',
  ).to.deep.equal([]);
});
