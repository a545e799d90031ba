import { type JsonObject, objectsAt, textAt } from "../../lib/util/json";

/** What may become of a test. */
export const states = ["proven", "failed", "impossible"] as const;

/** Reads the answer of the role proof: what was tried in a cloud, step by step. */
export function proofIn(answer: JsonObject) {
  return {
    time: textAt(answer, "time") ?? "",
    /** OpenNebula's version. */
    version: textAt(answer, "opennebula") ?? "",
    seconds: Number(answer["seconds"] ?? 0),
    steps: objectsAt(answer, "steps").map((step) => ({
      title: textAt(step, "title") ?? "",
      tests: objectsAt(step, "results").map(testIn),
    })),
  };
}

function testIn(one: JsonObject) {
  const { seconds } = one;
  const state: (typeof states)[number] = states.find((each) => each === one["state"]) ?? "failed";
  return {
    /** Such as a hypervisor; undefined if the whole step is impossible. */
    subject: textAt(one, "subject"),
    state,
    text: textAt(one, "text") ?? "",
    seconds: typeof seconds === "number" ? seconds : undefined,
  };
}

export type Proof = ReturnType<typeof proofIn>;
export type Step = Proof["steps"][number];
export type Test = ReturnType<typeof testIn>;

/** The tests with a result. */
export function testsOf({ steps }: Proof, state: Test["state"]): readonly Test[] {
  return steps.flatMap(({ tests }) => tests.filter((test) => test.state === state));
}
