import { describeValidation, expectProblems, validate } from "../../../support/validation/problems";

const recommended = ["name", "instance", "component", "version", "part-of", "managed-by"];
const reserved = [
  ...recommended.map((key) => `app.kubernetes.io/${key}`),
  "statefulset.kubernetes.io/pod-name",
];

/** Returns a value that has `bytes` bytes together with a one-letter key. */
const fill = (bytes: number) => "x".repeat(bytes - 1);

describeValidation("labels and annotations", (args) => args, {
  valid: [{ labels: { ok: "7.4.0" } }, { annotations: { a: fill(256 * 1024) } }],
  invalid: [
    ...reserved.map((key) => [{ labels: { [key]: "mine" } }, "Invalid", "labels"] as const),
    [{ labels: { "a b": "x" } }, "Invalid", "labels"],
    [{ labels: { team: "cloud team" } }, "Invalid", "labels.team"],
    [{ annotations: { "a b": "any text at all, ä too" } }, "Invalid", "annotations"],
    [{ expose: { annotations: { "a/b/c": "x" } } }, "Invalid", "expose.annotations"],
    [{ annotations: { a: fill(256 * 1024 + 1) } }, "OutOfRange", "annotations"],
  ],
});

describe("the annotation size limit", () => {
  const large = { annotations: { b: fill(150 * 1024) } };
  for (const [input, args] of Object.entries({
    expose: { expose: large },
    ingress: { ingress: large, publicUrl: "https://cloud.example.net" },
  })) {
    it(`counts ${input}.annotations together with the common annotations`, () => {
      const problems = validate({ annotations: { a: fill(150 * 1024) }, ...args });
      expectProblems(problems, ["OutOfRange", `${input}.annotations`]);
    });
  }
});
