import { expect } from "chai";

/** Asserts that the output of a successful `pulumi up` has no JSONPath expression and no word that suggests a failure. */
export function expectQuietOutput(output: string): void {
  // The provider counts a Job's failed pods, and a warning about an input explains what could fail.
  const lines = output.replaceAll(/Failed: 0\)|warning: [a-z][\w.]*: .*/g, "").split("\n");
  expect(
    lines.filter((line) => /\{[$.]|\b(error|fail|timeout|timed out)/i.test(line)),
  ).to.deep.equal([]);
}
