import { expect } from "chai";
import * as fc from "fast-check";
import { getValue, isObject } from "../../components/util";
import { serializeList, tryKubectl, useNamespace } from "../support/kubernetes/kubectl";
import { deploy, type RecordedResource } from "../support/mocks";
import { minimal, scenarios } from "../support/scenarios";
import { type LooseArgs, withMinimalArgs } from "../support/validation/looseArgs";
import { validate } from "../support/validation/problems";
import { randomInput, randomName } from "../support/validation/randomInputs";

const firstSeed = Number(process.env["OPENNEBULA_TEST_SEED"] ?? 1);
const rounds = Number(process.env["OPENNEBULA_TEST_ROUNDS"] ?? 4);

const expose = { type: "LoadBalancer", externalTrafficPolicy: "Local" };
const bases: readonly LooseArgs[] = [
  { ...minimal, expose, backup: {}, vmBackup: {}, metrics: {} },
  { ...minimal, expose, createNamespace: false },
  { ...scenarios["replicas"], expose, database: { bundled: {} } },
  { ...minimal, expose: { hostNetwork: true } },
];

function merge(base: LooseArgs, change: LooseArgs): LooseArgs {
  const merged = Object.entries(change).map(([key, value]): [string, unknown] => {
    const old = base[key];
    if (Array.isArray(old)) return [key, old.concat(value)];
    return [key, isObject(old) && isObject(value) ? merge(old, value) : value];
  });
  return { ...base, ...Object.fromEntries(merged) };
}

/** Adds every random value that the component accepts, so that one deployment tests dozens of them. */
async function generateInputs(seed: number) {
  const names = await fc.sample(randomName, { seed, numRuns: 20 });
  const [name = "one"] = names
    .filter((each) => validate({}, each).length === 0)
    .sort((a, b) => b.length - a.length);
  let args = bases[seed % bases.length] ?? {};
  for (const change of await fc.sample(randomInput, { seed, numRuns: 200 })) {
    const candidate = merge(args, change);
    if (validate(candidate, name).length === 0) args = candidate;
  }
  return { name, args };
}

/** Returns a resource's object in the test namespace, under the name that Pulumi would give it. */
function toManifests(
  { type, name, revealedInputs }: RecordedResource,
  namespace: string,
): object[] {
  if (!type.startsWith("kubernetes:") || type.endsWith("ClaimPatch")) return [];
  const { kind, metadata, spec } = revealedInputs;
  const named = { name: `${name}-0123abcd`, ...(isObject(metadata) && metadata), namespace };
  const manifest = { ...revealedInputs, metadata: named };
  // Pod admission requires the ServiceAccount, which a dry run doesn't store.
  const toPod = (podSpec: unknown) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: named,
    spec: { ...(isObject(podSpec) && podSpec), serviceAccountName: "default" },
  });
  if (kind === "Pod") return [toPod(spec)];
  // The API server validates a pod more strictly than its template.
  return kind === "StatefulSet"
    ? [manifest, toPod(getValue(spec, "template", "spec"))]
    : [manifest];
}

describe("A real API server accepts the objects of random names, addresses and `pod` entries", () => {
  const namespace = useNamespace("accepted-inputs");

  for (let seed = firstSeed; seed < firstSeed + rounds; seed++) {
    it(`with seed ${seed}`, async () => {
      const { name, args } = await generateInputs(seed);
      expect(args).to.include.keys("pod");
      const { resources, errors } = await deploy(withMinimalArgs(args), {}, name);
      expect(errors).to.deep.equal([]);
      const input = serializeList(
        resources.flatMap((resource) => toManifests(resource, namespace)),
      );
      const flags = ["--server-side", "--force-conflicts", "--dry-run=server"];
      const { code, stdout, stderr } = await tryKubectl(["apply", ...flags, "-f", "-"], { input });
      expect(code, stderr).to.equal(0);
      expect(stdout).to.contain(`statefulset.apps/${name} `);
    });
  }
});
