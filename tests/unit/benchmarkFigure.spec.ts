import { expect } from "chai";
import { formatFigure } from "../bench/figure";

describe("a benchmark's table row", () => {
  it("has medians and ranges with two significant digits", () => {
    expect(formatFigure("s", ["up", [37.6, 38.7, 39.8]], ["plain", [19.9, 19.2, 18.6]])).to.equal(
      "| up | 39 s (38 to 40) | plain: 19 s | 2.0 (1.9 to 2.1) |",
    );
  });

  it("omits a range that the rounding hides", () => {
    expect(formatFigure("MB", ["pod", [423, 424]], ["plain", [387, 388]])).to.equal(
      "| pod | 420 MB | plain: 390 MB | 1.1 |",
    );
  });

  it("has no ratio to a baseline of zero", () => {
    expect(formatFigure("%", ["lost", [0.4, 0.4]], ["idle", [0, 0]])).to.equal(
      "| lost | 0.40 % | idle: 0.0 % |",
    );
  });

  it("has no ratio after a single round", () => {
    expect(formatFigure("MB", ["size", [547]], ["plain", [1404]])).to.equal(
      "| size | 550 MB | plain: 1,400 MB |",
    );
  });
});
