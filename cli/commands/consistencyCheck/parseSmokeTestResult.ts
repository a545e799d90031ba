import { type JsonObject, getObjects, getString } from "../../lib/util/json";

/** Outcomes of a test case as the image reports them: passed, failed and skipped. */
const states = ["proven", "failed", "impossible"] as const;

/** Parses the result of the `proof` entrypoint command, which runs the smoke test. */
export function parseSmokeTestResult(response: JsonObject) {
  return {
    time: getString(response, "time") ?? "",
    /** OpenNebula version. */
    version: getString(response, "opennebula") ?? "",
    seconds: Number(response["seconds"] ?? 0),
    steps: getObjects(response, "steps").map((step) => ({
      title: getString(step, "title") ?? "",
      tests: getObjects(step, "results").map(parseTestCase),
    })),
  };
}

function parseTestCase(entry: JsonObject) {
  const { seconds } = entry;
  const state = states.find((known) => known === entry["state"]) ?? ("failed" as const);
  return {
    /** What was tested, such as a host. Undefined if the whole step was skipped. */
    subject: getString(entry, "subject"),
    state,
    text: getString(entry, "text") ?? "",
    seconds: typeof seconds === "number" ? seconds : undefined,
  };
}

export type SmokeTestResult = ReturnType<typeof parseSmokeTestResult>;
export type SmokeTestStep = SmokeTestResult["steps"][number];
export type SmokeTestCase = ReturnType<typeof parseTestCase>;

export function filterTestCases(
  { steps }: SmokeTestResult,
  state: SmokeTestCase["state"],
): readonly SmokeTestCase[] {
  return steps.flatMap(({ tests }) => tests.filter((test) => test.state === state));
}
