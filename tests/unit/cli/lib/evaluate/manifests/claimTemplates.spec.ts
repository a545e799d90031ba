import { expect } from "chai";
import { withFormerClaims } from "../../../../../../cli/lib/evaluate/manifests/claimTemplates";
import { toYaml } from "../../../../../../cli/lib/yaml/dump";
import { load } from "../../../../../../cli/lib/yaml/jsYaml";
import { scratchForEach } from "../../../../../support/scratch";

describe("the StatefulSet of a folder with manifests", () => {
  const folder = scratchForEach();

  const written = (name: string, storage: string) => {
    const spec = { resources: { requests: { storage } } };
    const content = {
      kind: "StatefulSet",
      spec: { replicas: 3, volumeClaimTemplates: [{ metadata: { name }, spec }] },
    };
    const manifest = { content, shown: content, confidential: false };
    return { file: "80-statefulset-one.yaml", urn: "", manifest, text: toYaml(content) };
  };

  it("keeps the size of its claims, which Kubernetes lets nobody change there", () => {
    const [before, after, other] = [
      written("data", "20Gi"),
      written("data", "30Gi"),
      written("disks", "30Gi"),
    ];
    expect(withFormerClaims(folder.path, [after])).to.deep.equal([after]);
    folder.write(before.file, before.text);
    const [kept] = withFormerClaims(folder.path, [after]);
    expect(load(kept?.text ?? "")).to.deep.equal(before.manifest.content);
    expect(withFormerClaims(folder.path, [other])).to.deep.equal([other]);
  });
});
