import { expect } from "chai";
import { publishedImage } from "../../../../components/image";
import { migratorsViolation } from "../../../../components/preflight/migrators";

const [old, first, second] = ["a", "b", "c"].map((digit) => `sha256:${digit.repeat(64)}`);
const images = {
  name: "registry.example/opennebula",
  digests: { "7.2.0": old ?? "", "7.4.2": first ?? "", "7.4.10": second ?? "" },
};

describe("The published image", () => {
  it("is the newest of a moving version, and by digest", () => {
    expect(publishedImage("7.4", images)).to.equal(`${images.name}@${second}`);
    expect(publishedImage("7.4.2", images)).to.equal(`${images.name}@${first}`);
  });

  it("isn't there for other versions, nor before the first release", () => {
    for (const version of ["7", "7.4.1", "7.40", "17.4", ""]) {
      const expected = version === "7" ? `${images.name}@${second}` : undefined;
      expect(publishedImage(version, images), version).to.equal(expected);
    }
    expect(publishedImage("7.4", { name: "a", digests: {} })).to.equal(undefined);
  });
});

describe("An upgrade by the published image", () => {
  const inputs = (version: string) => ({
    spec: { template: { metadata: { labels: { "app.kubernetes.io/version": version } } } },
  });
  const said = (message: string) => ({
    status: {
      containerStatuses: [{ name: "front-end", state: { terminated: { exitCode: 0, message } } }],
    },
  });
  const refused = "interface 2\nmigrators Could not connect to downloads.opennebula.io\n";

  it("is refused before anything stops, if the migrators can't be reached", () => {
    const violation = migratorsViolation(said(refused), inputs("7.2.0"), inputs("7.4.0"));
    expect(violation).to.match(/^version: .* 7\.2\.0 to 7\.4\.0 .*Could not connect to downloads/);
  });

  it("needs nothing where the database stays, is new, or the migrators are there", () => {
    expect(migratorsViolation(said(refused), inputs("7.4.0"), inputs("7.4.0"))).to.equal(undefined);
    expect(migratorsViolation(said(refused), undefined, inputs("7.4.0"))).to.equal(undefined);
    const reached = said("interface 2\n");
    expect(migratorsViolation(reached, inputs("7.2.0"), inputs("7.4.0"))).to.equal(undefined);
  });
});
