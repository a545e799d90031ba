import { appendFileSync } from "node:fs";
import type { Tool } from "../tools/catalog";
import { getToolbox, listMissingTools, workstationPathVariable } from "../tools/toolbox";
import { skipBecause } from "./skip";

/** Environment variable with the file to which each Mocha process appends the tools that it lacks. */
export const missingToolsVariable = "OPENNEBULA_TEST_MISSING_TOOLS";

/** The tools of the level and of each running suite, outermost first. Empty if tests may use every tool. */
const declarations: (readonly Tool[])[] = [];

function updatePath(): void {
  if (declarations.length > 0) process.env["PATH"] = getToolbox(declarations.flat());
}

/** Hides all tools from the tests of this process, except these and the ones that a suite declares. */
export function hideUndeclaredTools(levelTools: readonly Tool[]): void {
  process.env[workstationPathVariable] ??= process.env["PATH"];
  declarations.push(levelTools);
  updatePath();
}

/** Gives the current suite these commands and gems, or skips it if one is missing. Call it before hooks that use them. */
export function useTools(...tools: readonly Tool[]): void {
  let depth = 0;
  before(function () {
    depth = declarations.length;
    const missing = listMissingTools(tools);
    if (missing.length > 0) {
      const file = process.env[missingToolsVariable];
      if (file) appendFileSync(file, missing.map((name) => `${name}\n`).join(""));
      skipBecause(this, `missing ${missing.join(", ")}`);
    }
    if (depth === 0) return;
    declarations.push(tools);
    updatePath();
    // Added last, so that the suite's own `after` hooks still have the tools.
    this.test?.parent?.afterAll(() => {
      declarations.splice(depth);
      updatePath();
    });
  });
}
