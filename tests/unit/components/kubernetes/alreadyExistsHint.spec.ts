import { expect } from "chai";
import { adviceOn } from "../../../../components/kubernetes/alreadyExistsHint";
import { foreignNamespace } from "../../../../components/kubernetes/namespace";

const urn =
  "urn:pulumi:dev::cloud::opennebula-kubernetes:index:OpenNebula$kubernetes:apps/v1:StatefulSet::one";

describe("the hint for an object that already exists", () => {
  for (const error of [
    'resource one/one was not successfully created by the Kubernetes API server: statefulsets.apps "one" already exists',
    'services "one" already exists',
  ]) {
    it(`suggests aliases or adoption: ${error}`, () => {
      const hint = adviceOn([error], urn) ?? "";
      expect(hint).to.match(/^StatefulSet one exists in the cluster but not in the state/);
      expect(hint).to.contain("`aliases`").and.contain("`npx opennebula-kubernetes up`");
      expect(hint).not.to.contain("UPSERT");
    });
  }

  for (const error of [
    "timed out waiting for the condition",
    'Service "one" is invalid: spec.ports: Duplicate value',
    "the namespace doesn't exist",
  ]) {
    it(`is omitted for another error: ${error}`, () => {
      expect(adviceOn([error], urn)).to.equal(undefined);
    });
  }

  it("never suggests adopting a namespace, which other workloads may use", () => {
    const namespace = urn.replace("apps/v1:StatefulSet::one", "core/v1:Namespace::one-namespace");
    const hint = adviceOn(['namespaces "team" already exists'], namespace, foreignNamespace) ?? "";
    expect(hint).to.contain("set `createNamespace: false`");
    expect(hint).not.to.contain("--target");
  });

  it("is returned if any of several errors matches", () => {
    expect(adviceOn(["timed out", 'jobs.batch "one" already exists'], urn)).to.be.a("string");
  });
});
