import { type JsonObject, objectsAt, textAt } from "../../lib/util/json";

/** Outcomes of a test case as the image reports them: passed, failed and skipped. */
const states = ["proven", "failed", "impossible"] as const;

/** Parses the result of the `proof` entrypoint command, which runs the smoke test. */
export function proofIn(response: JsonObject) {
  return {
    time: textAt(response, "time") ?? "",
    /** OpenNebula version. */
    version: textAt(response, "opennebula") ?? "",
    seconds: Number(response["seconds"] ?? 0),
    steps: objectsAt(response, "steps").map((step) => ({
      title: textAt(step, "title") ?? "",
      tests: objectsAt(step, "results").map(parseTestCase),
    })),
  };
}

function parseTestCase(entry: JsonObject) {
  const { seconds } = entry;
  const state = states.find((known) => known === entry["state"]) ?? ("failed" as const);
  return {
    /** What was tested, such as a host. Undefined if the whole step was skipped. */
    subject: textAt(entry, "subject"),
    state,
    text: textAt(entry, "text") ?? "",
    seconds: typeof seconds === "number" ? seconds : undefined,
  };
}

export type Proof = ReturnType<typeof proofIn>;
export type Step = Proof["steps"][number];
export type Test = ReturnType<typeof parseTestCase>;

/** Returns the test cases with the given outcome. */
export function testsOf({ steps }: Proof, state: Test["state"]): readonly Test[] {
  return steps.flatMap(({ tests }) => tests.filter((test) => test.state === state));
}
