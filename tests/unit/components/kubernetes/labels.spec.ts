import { expect } from "chai";
import { problemsOf } from "../../../support/refusals";
import { itJudges } from "../../../support/ruleTable";

const own = ["name", "instance", "component", "version", "part-of", "managed-by"];
const text = (bytes: number) => "x".repeat(bytes - 1);

itJudges("labels and annotations of the user", (args) => args, {
  allowed: [{ labels: { ok: "7.4.0" } }, { annotations: { a: text(256 * 1024) } }],
  refused: [
    // By these, Services find the pod.
    ...[
      ...own.map((word) => `app.kubernetes.io/${word}`),
      "statefulset.kubernetes.io/pod-name",
    ].map(
      (key) => [{ labels: { [key]: "mine" } }, `labels: "${key}" is set by this package`] as const,
    ),
    [{ labels: { "a b": "x" } }, 'labels: "a b"'],
    [{ labels: { team: "cloud team" } }, '"cloud team"'],
    [{ annotations: { "a b": "any text at all, ä too" } }, 'annotations: "a b"'],
    [{ expose: { annotations: { "a/b/c": "x" } } }, 'expose.annotations: "a/b/c"'],
    [{ annotations: { a: text(256 * 1024 + 1) } }, "annotations: has 262145 bytes"],
  ],
});

describe("annotations of a single object", () => {
  const own = { annotations: { b: text(150 * 1024) } };
  for (const [object, args] of Object.entries({
    expose: { expose: own },
    ingress: { ingress: own, publicUrl: "https://cloud.example.net" },
  })) {
    it(`count together with those of every object: ${object}`, () => {
      const told = problemsOf({ annotations: { a: text(150 * 1024) }, ...args });
      expect(told).to.have.length(1);
      expect(told[0]).to.match(new RegExp(`^${object}\\.annotations: has \\d+ bytes`));
    });
  }
});
