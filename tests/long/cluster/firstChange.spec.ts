import { expect } from "chai";
import { kubectl, serializeList, useNamespace, tryKubectl } from "../../support/kubernetes/kubectl";
import { deploy, getOnlyResource } from "../../support/mocks";
import { scenarios } from "../../support/scenarios";
import { isObject, type JsonObject } from "../../support/util/jsonPath";

/** Immutable fields. A change makes Pulumi replace the object, or the API server rejects it anyway. */
const kinds = [
  {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    fixed: ["podManagementPolicy", "selector", "serviceName", "volumeClaimTemplates"],
  },
  { apiVersion: "v1", kind: "Service", fixed: ["loadBalancerClass"] },
];

// A known failure: a Service with source ranges stops being a load balancer. See docs/operations/troubleshooting.md.
const knownFailure =
  /^.*LoadBalancerSourceRanges: Forbidden: may only be used when `type` is 'LoadBalancer'\n/gm;

/**
 * Pulumi's provider creates an object with one field manager and updates it with another. The first update migrates the
 * ownership, but its preview doesn't, so removed fields remain. No two configurations may therefore set mutually
 * exclusive fields.
 */
describe("The preview of the first update", () => {
  const namespace = useNamespace("first-change");

  for (const { apiVersion, kind, fixed } of kinds) {
    it(`accepts the change of a ${kind} between any two configurations`, async () => {
      const group = apiVersion === "v1" ? "core/v1" : apiVersion;
      const specs = new Map<string, JsonObject>();
      for (const [title, args] of Object.entries(scenarios)) {
        const deployed = await deploy(args, { balancer: [{ ip: "192.0.2.1" }] });
        const { spec } = getOnlyResource(
          deployed,
          `kubernetes:${group}:${kind}`,
          "one",
        ).revealedInputs;
        // The scenario's title becomes the object name, so that errors identify it.
        if (isObject(spec)) specs.set(title.toLowerCase().replaceAll(/[^a-z0-9]+/g, "-"), spec);
      }
      const manifest = (name: string, spec: JsonObject): object => {
        const noPods = kind === "StatefulSet" ? { replicas: 0 } : {};
        return { apiVersion, kind, metadata: { name, namespace }, spec: { ...spec, ...noPods } };
      };
      const all = [...specs];
      const apply = ["apply", "--server-side", "--force-conflicts", "--field-manager=changer"];
      // Two Services can't share a node port, so they are tested one at a time.
      for (const batch of kind === "Service" ? all.map((entry) => [entry]) : [all]) {
        const created = { input: serializeList(batch.map(([name, spec]) => manifest(name, spec))) };
        await kubectl(["create", "--field-manager=maker", "-f", "-"], created);
        const updates = batch.flatMap(([name, spec]) => {
          const kept = Object.fromEntries(fixed.map((key) => [key, spec[key] ?? null]));
          return all.map(([, other]) => manifest(name, { ...other, ...kept }));
        });
        const input = serializeList(updates);
        const { stderr } = await tryKubectl([...apply, "--dry-run=server", "-f", "-"], {
          input,
          seconds: 300,
        });
        await kubectl(["delete", "-f", "-"], created);
        expect(stderr.replace(knownFailure, "")).to.equal("");
      }
    });
  }
});
