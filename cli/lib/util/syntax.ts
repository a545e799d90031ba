import { createRequire } from "node:module";
import type * as babel from "@babel/parser";
import { tryOrUndefined } from "./errors";

const layoutKeys = new Set(["start", "end", "loc", "extra", "shorthand"]);

/**
 * Returns a form of JavaScript or TypeScript code that doesn't depend on comments and formatting. Code that doesn't
 * parse, such as that of a native function, is returned as it is.
 */
export function normalizeScript(code: string): string {
  // Loaded on demand, because most comparisons need no parser.
  const { parse } = createRequire(__filename)("@babel/parser") as typeof babel;
  const options = { sourceType: "unambiguous", attachComment: false, errorRecovery: true } as const;
  const file = tryOrUndefined(() => parse(code, { ...options, plugins: ["typescript"] }));
  return file === undefined ? code : JSON.stringify(file.program, omitLayout);
}

function omitLayout(this: { computed?: boolean }, key: string, node: unknown): unknown {
  if (layoutKeys.has(key)) return undefined;
  if (typeof node === "bigint") return String(node);
  if (key !== "key" || this.computed === true || !(node instanceof Object)) return node;
  // Formatters add and remove the quotes of property names.
  return "name" in node ? node.name : "value" in node ? String(node.value) : node;
}
