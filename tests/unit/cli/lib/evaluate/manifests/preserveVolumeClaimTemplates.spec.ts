import { expect } from "chai";
import { preserveClaimTemplates } from "../../../../../../cli/lib/evaluate/manifests/preserveVolumeClaimTemplates";
import { toYaml } from "../../../../../../cli/lib/yaml/dump";
import { load } from "../../../../../../cli/lib/yaml/jsYaml";
import { useTempDir } from "../../../../../support/util/tempDir";

describe("preserveClaimTemplates", () => {
  const folder = useTempDir();

  const buildFile = (name: string, storage: string) => {
    const spec = { resources: { requests: { storage } } };
    const content = {
      kind: "StatefulSet",
      spec: { replicas: 3, volumeClaimTemplates: [{ metadata: { name }, spec }] },
    };
    const manifest = { content, shown: content, confidential: false };
    return { file: "80-statefulset-one.yaml", urn: "", manifest, text: toYaml(content) };
  };

  it("keeps the previously written size, because volumeClaimTemplates is immutable", () => {
    const [before, after, other] = [
      buildFile("data", "20Gi"),
      buildFile("data", "30Gi"),
      buildFile("disks", "30Gi"),
    ];
    expect(preserveClaimTemplates(folder.path, [after])).to.deep.equal([after]);
    folder.write(before.file, before.text);
    const [kept] = preserveClaimTemplates(folder.path, [after]);
    expect(load(kept?.text ?? "")).to.deep.equal(before.manifest.content);
    expect(preserveClaimTemplates(folder.path, [other])).to.deep.equal([other]);
  });
});
