import { expect } from "chai";
import type { OpenNebula, OpenNebulaArgs } from "../../../index";
import { type MockOptions, deploy, type Deployment, type RecordedResource } from "../mocks";
import { minimal } from "../scenarios";
import { getAt, isObject, type JsonObject, getListAt, getStringAt } from "../util/jsonPath";
import { resolveOutput } from "./sdkInternals";

/** Expected values by property path: a value, a pattern for its JSON, or undefined if the property must be absent. */
type ExpectedValues = Readonly<Record<string, unknown>>;

/** Arguments that are added to the minimal ones, and the expected result of deploying them. */
export interface DeploymentCase {
  readonly args?: Partial<OpenNebulaArgs>;
  readonly where?: MockOptions;
  /** Expected resources by type and name, such as "Service one". Undefined means that the resource must be absent. */
  readonly objects?: Readonly<Record<string, ExpectedValues | undefined>>;
  readonly outputs?: ExpectedValues;
  /** The expected error from validating a deferred value. Default: no error. */
  readonly refusal?: RegExp;
}

/** Defines a test for each deployment case. The keys are the test titles. */
export function itDeploys(cases: Readonly<Record<string, DeploymentCase>>): void {
  for (const [title, { args, where, objects = {}, outputs = {}, refusal = /^$/ }] of Object.entries(
    cases,
  )) {
    it(title, async () => {
      const deployment = await deploy({ ...minimal, ...args }, where);
      expect(deployment.errors.join()).to.match(refusal).and.not.to.contain("canary");
      expectObjects(deployment, objects);
      for (const [name, expected] of Object.entries(outputs)) {
        const output = deployment.result[name as keyof OpenNebula];
        expectValue(await resolveOutput<unknown>(output), expected, name);
      }
    });
  }
}

/** Asserts the values of resources, including secret values. */
export function expectObjects(
  { resources }: Pick<Deployment<unknown>, "resources">,
  objects: NonNullable<DeploymentCase["objects"]>,
): void {
  const all = new Map(resources.map((resource) => [formatResourceTitle(resource), resource]));
  for (const [title, values] of Object.entries(objects)) {
    const found = all.get(title);
    expect(found !== undefined, `${title} exists`).to.equal(values !== undefined);
    if (found === undefined) continue;
    const view = addShortcuts(found.revealedInputs);
    for (const [path, expected] of Object.entries(values ?? {})) {
      expectValue(getAt(view, path), expected, `${title} ${path}`);
    }
  }
}

/** Formats a resource's type and name, such as "Service one". */
export function formatResourceTitle({
  type,
  name,
}: Pick<RecordedResource, "type" | "name">): string {
  return `${type.split(":").at(-1) ?? ""} ${name}`;
}

/** Returns a workload's pod template, or an empty object for other kinds. */
export function getPodTemplate(object: JsonObject): JsonObject {
  const template =
    getAt(object, "spec.jobTemplate.spec.template") ?? getAt(object, "spec.template");
  return isObject(template) ? template : {};
}

/** Lists the init containers and containers of a pod template. */
export function listTemplateContainers(template: JsonObject): JsonObject[] {
  return ["spec.initContainers", "spec.containers"].flatMap((path) => getListAt(template, path));
}

/** Adds the shortcuts `pod`, `containers.NAME` and `containers.NAME.env.VARIABLE` to an object. */
function addShortcuts(object: JsonObject): JsonObject {
  const template = getPodTemplate(object);
  const containers = listTemplateContainers(template).map((container) => {
    const variables = getListAt(container, "env").map(
      ({ name, value = null, valueFrom = value }) => [name as string, valueFrom] as const,
    );
    return [getStringAt(container, "name"), { ...container, env: Object.fromEntries(variables) }];
  });
  const pod = template["spec"] ?? {};
  return { ...object, pod, containers: Object.fromEntries(containers) as JsonObject };
}

function expectValue(found: unknown, expected: unknown, path: string): void {
  if (expected instanceof RegExp) expect(JSON.stringify(found), path).to.match(expected);
  else expect(found, path).to.deep.equal(expected);
}
