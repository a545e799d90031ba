import { expect } from "chai";
import { adviceOn } from "../../../../components/kubernetes/alreadyExistsHint";
import { foreignNamespace } from "../../../../components/kubernetes/namespace";

const urn =
  "urn:pulumi:dev::cloud::opennebula-kubernetes:index:OpenNebula$kubernetes:apps/v1:StatefulSet::one";

describe("an object that an interrupted update left behind", () => {
  for (const error of [
    'resource one/one was not successfully created by the Kubernetes API server: statefulsets.apps "one" already exists',
    'services "one" already exists',
  ]) {
    it(`leads to aliases or adoption: ${error}`, () => {
      const sentence = adviceOn([error], urn) ?? "";
      expect(sentence).to.match(/^StatefulSet one exists in the cluster but not in the state/);
      expect(sentence).to.contain("`aliases`").and.contain("`npx opennebula-kubernetes up`");
      expect(sentence).not.to.contain("UPSERT");
    });
  }

  for (const error of [
    "timed out waiting for the condition",
    'Service "one" is invalid: spec.ports: Duplicate value',
    "the namespace doesn't exist",
  ]) {
    it(`isn't suspected in another failure: ${error}`, () => {
      expect(adviceOn([error], urn)).to.equal(undefined);
    });
  }

  it("is never to be adopted if it is a namespace, which others may live in", () => {
    const namespace = urn.replace("apps/v1:StatefulSet::one", "core/v1:Namespace::one-namespace");
    const sentence =
      adviceOn(['namespaces "team" already exists'], namespace, foreignNamespace) ?? "";
    expect(sentence).to.contain("set `createNamespace: false` to use it as it is");
    expect(sentence).not.to.contain("--target");
  });

  it("is found among several failures", () => {
    expect(adviceOn(["timed out", 'jobs.batch "one" already exists'], urn)).to.be.a("string");
  });
});
