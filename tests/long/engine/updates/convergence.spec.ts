import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { componentType } from "../../../../components/util";
import { PackedProject } from "../../../support/engine/packedProject";
import {
  applyManifests,
  createStorageClasses,
  kubectl,
  removeNamespace,
} from "../../../support/kubernetes/kubectl";
import { projectRoot } from "../../../support/projectFiles";
import { listDifferences } from "../../../support/releases/differences";
import { createRandom, sampleRandom } from "../../../support/util/random";
import { base, existing, features, permanentInputs } from "./features";
import { checkPodAdmission, describeNamespace, listLiveObjects } from "./liveObjects";

const rounds = Number(process.env["OPENNEBULA_TEST_ROUNDS"] ?? 1);
const seed = Number(process.env["OPENNEBULA_TEST_SEED"] ?? 1);

// One update changes a front-end for each feature. Their pods never start, so the provider must not wait for them.
const program = `
import { readFileSync } from "node:fs";
import * as pulumi from "@pulumi/pulumi";
import { OpenNebula } from "opennebula-kubernetes";

const skipAwait: pulumi.ResourceTransformation = ({ type, props, opts }) => {
  if (!/:(Pod|Job|StatefulSet|Deployment)$/.test(type) || opts.id !== undefined) return undefined;
  const annotations = pulumi.output(props.metadata.annotations).apply((own) => ({ ...own, "pulumi.com/skipAwait": "true" }));
  // This strategy also keeps the quorum guard from rejecting an update of unavailable pods.
  const spec = type.endsWith(":StatefulSet") ? { ...props.spec, updateStrategy: { type: "OnDelete" } } : props.spec;
  return { props: { ...props, metadata: { ...props.metadata, annotations }, spec }, opts };
};
for (const args of JSON.parse(readFileSync("front-ends.json", "utf8"))) {
  const parent = new pulumi.ComponentResource("test:index:" + args.namespace, "site");
  new OpenNebula("one", args, { parent, transformations: [skipAwait] });
}
`;

/** The objects that outlive their feature on purpose, as docs/operations/remove-inputs.md lists them. */
const keptObjects = ["Secret one-backup-passwords"];

describe(`An update ends like a new deployment of its inputs (seed ${seed})`, function () {
  this.timeout(1_800_000);
  const random = createRandom(seed);
  const names = Object.keys(features);
  const prefix = `converge-${randomBytes(2).toString("hex")}`;
  const namespaces = names.map((_, index) => `${prefix}-${index + 10}`);
  const fresh = new Map<string, Record<string, unknown>>();
  let project: PackedProject;
  let current = names;

  /** Gives each front-end a feature, and returns the objects of each. */
  async function deploy(selected: readonly string[]) {
    const frontEnds = selected.map((name, index) => ({
      ...base,
      ...features[name],
      namespace: namespaces[index],
      // Two front-ends can't have one node port, even for a moment.
      ...(name === "nodePorts" && { monitorPort: 30_000 + index }),
    }));
    project.write("front-ends.json", JSON.stringify(frontEnds));
    const variables = { PULUMI_NODEJS_TRANSPILE_ONLY: "true", PULUMI_SKIP_CHECKPOINTS: "true" };
    await project.succeed(["pulumi", "up", "--yes", "--skip-preview"], variables);
    const objects = await listLiveObjects(namespaces);
    await checkPodAdmission(objects);
    return namespaces.map((namespace) => describeNamespace(objects, namespace));
  }

  async function expectConvergence(selected: string[]): Promise<void> {
    const changes = selected.map((name, index) => `from ${current[index] ?? ""} to ${name}`);
    current = selected;
    const updated = await deploy(selected);
    const differences = updated.flatMap((objects, index) => {
      const expected = fresh.get(selected[index] ?? "") ?? {};
      const missing = listDifferences(expected, objects);
      const leftover = listDifferences(objects, expected).filter(
        ({ path, current: value }) =>
          value === undefined && !keptObjects.some((kept) => path.startsWith(kept)),
      );
      return [...missing, ...leftover].map(
        (difference) => `${changes[index] ?? ""}: ${JSON.stringify(difference).slice(0, 400)}`,
      );
    });
    expect(differences.length, differences.join("\n")).to.equal(0);
  }

  before(async () => {
    project = await PackedProject.create(program);
    // `up` waits for its PVCs to bind, which no pod causes here.
    await createStorageClasses([existing], { volumeBindingMode: "Immediate" });
    await applyManifests(
      namespaces.flatMap((namespace) => [
        { apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } },
        ...["ServiceAccount", "Secret"].map((kind) => ({
          apiVersion: "v1",
          kind,
          metadata: { name: existing, namespace },
        })),
      ]),
    );
    for (const [index, objects] of (await deploy(names)).entries()) {
      fresh.set(names[index] ?? "", objects);
    }
  });

  after(async () => {
    for (const namespace of namespaces) await removeNamespace(namespace);
    await kubectl(["delete", "storageclass", existing]);
  });

  it("has a feature for each input that can be removed", () => {
    const { resources } = JSON.parse(readFileSync(join(projectRoot, "schema.json"), "utf8")) as {
      resources: Record<string, { inputProperties: object }>;
    };
    const covered = new Set([permanentInputs, ...Object.values(features)].flatMap(Object.keys));
    expect([...covered]).to.have.members(
      Object.keys(resources[componentType]?.inputProperties ?? {}),
    );
  });

  it("turns each feature off", () => expectConvergence(names.map(() => "none")));

  it("turns each feature on", () => expectConvergence(sampleRandom(names, names.length, random)));

  for (let round = 1; round <= rounds; round++) {
    it(`exchanges the features at random, round ${round}`, () =>
      expectConvergence(sampleRandom(names, names.length, random)));
  }
});
