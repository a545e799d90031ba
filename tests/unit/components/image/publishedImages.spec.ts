import { expect } from "chai";
import { findPublishedImage } from "../../../../components/image";
import { findMigratorsFailure } from "../../../../components/preflight/outcome";

const [old, first, second] = ["a", "b", "c"].map((digit) => `sha256:${digit.repeat(64)}`);
const images = {
  name: "registry.example/opennebula",
  digests: { "7.2.0": old ?? "", "7.4.2": first ?? "", "7.4.10": second ?? "" },
};

describe("findPublishedImage", () => {
  it("returns the digest of the exact version, or of the newest patch release", () => {
    expect(findPublishedImage("7.4", images)).to.equal(`${images.name}@${second}`);
    expect(findPublishedImage("7.4.2", images)).to.equal(`${images.name}@${first}`);
  });

  it("returns undefined for unpublished versions and before the first release", () => {
    for (const version of ["7", "7.4.1", "7.40", "17.4", ""]) {
      const expected = version === "7" ? `${images.name}@${second}` : undefined;
      expect(findPublishedImage(version, images), version).to.equal(expected);
    }
    expect(findPublishedImage("7.4", { name: "a", digests: {} })).to.equal(undefined);
  });
});

describe("the preflight check of an upgrade with the published image", () => {
  const inputs = (version: string) => ({
    spec: { template: { metadata: { labels: { "app.kubernetes.io/version": version } } } },
  });
  const terminatedPod = (message: string) => ({
    status: {
      containerStatuses: [{ name: "front-end", state: { terminated: { exitCode: 0, message } } }],
    },
  });
  const downloadFailure = "migrators Could not connect to downloads.opennebula.io\n";

  it("rejects the upgrade if the database migrators cannot be downloaded", () => {
    const violation = findMigratorsFailure(
      terminatedPod(downloadFailure),
      inputs("7.2.0"),
      inputs("7.4.0"),
    );
    expect(violation).to.match(/^version: .* 7\.2\.0 to 7\.4\.0\b.*Could not connect to downloads/);
  });

  it("passes if the version is unchanged, the front-end is new, or the migrators are available", () => {
    expect(
      findMigratorsFailure(terminatedPod(downloadFailure), inputs("7.4.0"), inputs("7.4.0")),
    ).to.equal(undefined);
    expect(
      findMigratorsFailure(terminatedPod(downloadFailure), undefined, inputs("7.4.0")),
    ).to.equal(undefined);
    const reachable = terminatedPod("");
    expect(findMigratorsFailure(reachable, inputs("7.2.0"), inputs("7.4.0"))).to.equal(undefined);
  });
});
