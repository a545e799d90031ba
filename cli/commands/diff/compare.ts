import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join, resolve } from "node:path";
import { packageName } from "../../../components/util";
import { stackNames, writtenConfig } from "../../lib/evaluate/config/stackConfig";
import { rehearse } from "../../lib/evaluate/evaluate";
import { type Side, sideOf } from "../../lib/plan/compare/snapshot";
import { type Plan, planBetween } from "../../lib/plan/plan";
import { Failure, errorText } from "../../lib/util/errors";
import { limits } from "../../lib/util/inputLimits";
import { jsonIn, textAt } from "../../lib/util/json";
import { readProject } from "../../lib/yaml/projectFile";
import { checkOut, type Checkout } from "./git/checkout";
import { askingIn, dangersBefore, outlookAfter, trialOf } from "./liveChecks";

/** The two sides of a comparison, and its options. */
export interface Comparison {
  /** Folder of the project. */
  readonly cwd: string;
  readonly base: string;
  /** Commit; without it, the working tree. */
  readonly head?: string;
  /** Stacks; without any, all that either side has a file for. */
  readonly stacks: readonly string[];
  /** The program, if it isn't the project's own. */
  readonly program?: string;
  /** Also ask Pulumi's engine about the head. */
  readonly engine: boolean;
  /** Also try an upgrade on a copy of the cloud. Default: false. */
  readonly twin?: boolean;
}

/** Rehearses both sides and compares them. Deletes its temporary files. */
export async function compare(comparison: Comparison): Promise<Plan[]> {
  const { cwd, base, head } = comparison;
  const checkouts: Checkout[] = [];
  const removeAll = (): void => {
    for (const checkout of checkouts) checkout.remove();
  };
  const stop = (): void => {
    removeAll();
    process.exit(2);
  };
  process.once("SIGINT", stop).once("SIGTERM", stop);
  try {
    checkouts.push(checkOut(cwd, base));
    if (head !== undefined) checkouts.push(checkOut(cwd, head));
    const [before, after = cwd] = checkouts.map(({ folder }) => folder);
    if (head !== undefined && checkouts[1]?.folder === undefined) {
      throw new Failure(`${head} doesn't have this project; name a commit that has it.`);
    }
    const plans: Plan[] = [];
    // One after the other: an engine locks the stack, and a copy of the cloud needs as much as the cloud.
    for (const plan of await plansOf(comparison, before, after)) {
      plans.push(await withAnswers(plan, comparison, after));
    }
    return plans;
  } finally {
    removeAll();
    process.off("SIGINT", stop).off("SIGTERM", stop);
  }
}

/** A side that doesn't have the stack. */
const nothing = { project: "", resources: [], encrypted: {} };

async function plansOf(
  { base, head = "the working tree", stacks, program }: Comparison,
  before: string | undefined,
  after: string,
): Promise<Plan[]> {
  const key = randomBytes(32).toString("hex");
  const old = await naming(base, () =>
    before === undefined ? [] : stackNames(readProject(before)),
  );
  const now = await naming(head, () => stackNames(readProject(after)));
  const known = [...new Set([...old, ...now])].sort();
  const all = stacks.length > 0 ? stacks : known;
  if (all.length > limits.stacks) {
    throw new Failure(
      `There are ${all.length} stacks, and at most ${limits.stacks} are compared at once; name some with --stack.`,
    );
  }
  const plans: Plan[] = [];
  for (const stack of all.length > 0 ? all : ["dev"]) {
    if (all.length > 0 && !known.includes(stack)) {
      throw new Failure(
        `--stack ${stack}: neither side has a file Pulumi.${stack}.yaml; there is ${now.join(", ") || "none"}.`,
      );
    }
    const sideIn = async (
      cwd: string | undefined,
      ref: string,
      names: readonly string[],
    ): Promise<Side> => {
      const isThere = all.length === 0 || names.includes(stack);
      if (cwd === undefined || !isThere) return { ...nothing, stack };
      const work = () => evaluate(cwd, stack, key, program);
      return naming(`Stack ${stack} of ${ref} can't be rehearsed`, work);
    };
    const sides = [sideIn(before, base, old), sideIn(after, head, now)] as const;
    plans.push(planBetween(...(await Promise.all(sides))));
  }
  return plans;
}

/** Does some work, and says what it was if it fails. */
async function naming<T>(what: string, work: () => Promise<T> | T): Promise<T> {
  try {
    return await work();
  } catch (error) {
    throw new Failure(`${what}: ${errorText(error)}`);
  }
}

/** Rehearses one side. `program` is relative to its folder, and both sides have the same key. */
export async function evaluate(
  cwd: string,
  stack: string,
  key: string,
  program?: string,
): Promise<Side> {
  const config = writtenConfig(readProject(cwd), stack);
  const own = program === undefined ? undefined : resolve(cwd, program);
  const side = sideOf(await rehearse({ cwd, stack, program: own, key }), config, key);
  return { ...side, release: releaseIn(cwd) };
}

/** Version of this package in a project; undefined for a clone, whose commits have no versions, and for other languages. */
function releaseIn(folder: string): string | undefined {
  try {
    const file = createRequire(join(folder, "index.js")).resolve(`${packageName}/package.json`);
    return textAt(jsonIn(readFileSync(file, "utf8")), "version");
  } catch {
    return undefined;
  }
}

/** The plan with what Pulumi's engine and the running cloud say about it, as far as they are asked. */
async function withAnswers(
  plan: Plan,
  { engine, twin = false }: Comparison,
  folder: string,
): Promise<Plan> {
  const ask = askingIn(folder, plan.stack);
  // Loaded only when needed: the SDK's Automation API takes longer to load than everything else.
  const view = engine && (await import("./enginePreview.js"));
  return {
    ...plan,
    ...(view && { engine: await view.engineView(folder, plan) }),
    ...(engine && (await outlookAfter(plan, ask))),
    ...(engine && (await dangersBefore(plan, ask))),
    ...(twin && (await trialOf(plan, ask))),
  };
}
