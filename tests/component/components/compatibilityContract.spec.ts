import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { expect } from "chai";
import { dump, load } from "js-yaml";
import { readSchema } from "../../../scripts/docs/schema";
import type { RecordedResource } from "../../support/mocks";
import { projectRoot } from "../../support/projectFiles";
import { getDeployedScenarios } from "../../support/pulumi/invariants";
import { getAt, getStringAt } from "../../support/util/jsonPath";

/** Released names and values that existing deployments depend on, by section. */
type Contract = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

const file = join(projectRoot, "tests", "compatibility-contract.yaml");
const header =
  "# Names and values that existing deployments depend on. Changing or removing a line is a breaking change.\n";

const consequences: Readonly<Record<string, string>> = {
  outputs:
    "Programs that read the output fail to compile or get no value. Keep it alongside the new one",
  resources:
    "Pulumi deletes the deployed resource and creates a new one. Keep its type, name and parent, or list the old ones in `aliases`",
  objects: "The object with the old name is deleted, including its data. Keep the name",
  selectors:
    "Kubernetes rejects the change, or traffic and tools no longer find the pod. Keep the selector",
};

async function buildCurrentContract(): Promise<Contract> {
  const resources = [...(await getDeployedScenarios()).values()].flat();
  const withSelector = resources.filter(
    ({ inputs }) => getAt(inputs, "spec.selector") !== undefined,
  );
  const objects = resources.filter(({ type }) => type.startsWith("kubernetes:"));
  return {
    outputs: toSortedRecord(
      Object.entries(readSchema().outputs).map(([name, { type, $ref }]) => [name, type ?? $ref]),
    ),
    resources: toSortedRecord(
      resources.map((resource) => [getResourceKey(resource), getParentKey(resource)]),
    ),
    objects: toSortedRecord(
      objects.map((resource) => [getResourceKey(resource), getObjectName(resource)]),
    ),
    selectors: toSortedRecord(
      withSelector.map((resource) => [
        getResourceKey(resource),
        getAt(resource.inputs, "spec.selector"),
      ]),
    ),
  };
}

function getResourceKey({ type, name }: RecordedResource): string {
  return `${type} ${name}`;
}

/** Returns the parent's qualified type and name, as they appear in its URN. */
function getParentKey({ parent }: RecordedResource): string {
  return parent === "" ? "none" : parent.split("::").slice(2).join(" ");
}

function getObjectName({ inputs }: RecordedResource): string {
  return getStringAt(inputs, "metadata.name") || "auto-named by Pulumi";
}

function toSortedRecord(entries: [string, unknown][]): Record<string, unknown> {
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)));
}

describe("the compatibility contract", () => {
  const released = load(readFileSync(file, "utf8")) as Contract;
  let current: Contract;

  before(async () => {
    current = await buildCurrentContract();
    if (process.env["UPDATE_CONTRACT"] === "1") {
      writeFileSync(
        file,
        header + dump(current, { noRefs: true, lineWidth: -1, quoteStyle: "double" }),
      );
    }
  });

  for (const [section, consequence] of Object.entries(consequences)) {
    it(`keeps all released ${section}`, () => {
      const names = Object.entries(released[section] ?? {})
        .filter(([name, value]) => !isDeepStrictEqual(current[section]?.[name], value))
        .map(([name]) => name);
      const hint = `${consequence}, or record the breaking change in CHANGELOG.md and run with UPDATE_CONTRACT=1`;
      expect(names, `BREAKING CHANGE of ${section}. ${hint}`).to.deep.equal([]);
    });

    it(`lists all current ${section}`, () => {
      expect(
        Object.keys(current[section] ?? {}),
        "New entries become part of the contract. Run with UPDATE_CONTRACT=1 to add them",
      ).to.have.members(Object.keys(released[section] ?? {}));
    });
  }
});
