import { expect } from "chai";
import {
  addReleaseDate,
  extractReleaseNotes,
  markReleased,
} from "../../../../scripts/release/changelog";

const head = "# Changelog\n\nThe form.\n\n";
const older = "## [0.1.0] - 2026-01-01\n\n### Added\n\n- A thing.\n";

describe("the changelog of a release", () => {
  for (const heading of ["## [Unreleased]", "## [0.2.0] - unreleased"]) {
    it(`replaces "${heading}" with the version and date`, () => {
      const text = markReleased(
        `${head}${heading}\n\n- Another.\n\n${older}`,
        "0.2.0",
        "2026-02-03",
      );
      expect(text).to.equal(`${head}## [0.2.0] - 2026-02-03\n\n- Another.\n\n${older}`);
    });
  }

  it("is unchanged if the version is already marked as released", () => {
    expect(markReleased(head + older, "0.1.0", "2026-02-03")).to.equal(head + older);
  });

  it("gets a date for the first version, which has no changeset", () => {
    const first = older.replace("2026-01-01", "unreleased");
    expect(addReleaseDate(head + first, "0.1.0", "2026-01-01")).to.equal(head + older);
    const text = `${head}## [Unreleased]\n\n- Another.\n\n${older}`;
    expect(addReleaseDate(text, "0.1.0", "2026-02-03")).to.equal(text);
  });

  it('must have an "Unreleased" section', () => {
    expect(() => markReleased(head + older, "0.2.0", "2026-02-03")).to.throw(
      /\[Unreleased\].*0\.2\.0/,
    );
  });

  it("provides the release notes of one version", () => {
    const text = `${head}## [0.2.0] - 2026-02-03\n\n- Another.\n\n${older}`;
    expect(extractReleaseNotes(text, "0.2.0")).to.equal("- Another.");
    expect(extractReleaseNotes(text, "0.1.0")).to.equal("### Added\n\n- A thing.");
  });
});
