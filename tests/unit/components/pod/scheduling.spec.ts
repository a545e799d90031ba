import { itJudges } from "../../../support/ruleTable";

const exists = { key: "cloud", operator: "Exists" };

itJudges("toleration", (toleration) => ({ scheduling: { tolerations: [toleration] } }), {
  allowed: [
    exists,
    { operator: "Exists" },
    { key: "", operator: "Exists", value: "" },
    { key: "cloud", value: "yes" },
    { key: "cloud", operator: "Equal", value: "" },
    { key: "example.net/cloud", operator: "Equal", value: "a", effect: "NoSchedule" },
    { ...exists, effect: "PreferNoSchedule" },
    { ...exists, effect: "NoExecute", tolerationSeconds: 60 },
    { ...exists, effect: "NoExecute", tolerationSeconds: -1 },
    { ...exists, effect: "" },
  ],
  refused: [
    [{ key: "cloud", operator: "exists" }, 'operator: "exists" is not an operator'],
    [{ key: "cloud", operator: "In", value: "a" }, 'operator: "In" is not an operator'],
    [{ ...exists, value: "a" }, 'scheduling.tolerations[0].value: "a" works only with "Equal"'],
    [{ value: "a" }, "key: is missing"],
    [{ operator: "Equal", value: "a" }, "key: is missing"],
    [{}, "key: is missing"],
    [{ key: "a b", operator: "Exists" }, 'key: "a b" is not a key'],
    [{ key: "cloud", value: "a b" }, 'value: "a b" is not a value'],
    [{ ...exists, effect: "NoRun" }, 'effect: "NoRun" is not an effect'],
    [{ ...exists, effect: "noschedule" }, 'effect: "noschedule" is not'],
    [{ ...exists, tolerationSeconds: 60 }, "tolerationSeconds: 60 works only with"],
    [{ ...exists, effect: "NoExecute", tolerationSeconds: 1.5 }, "1.5 is not a number of seconds"],
    [
      { ...exists, effect: "NoSchedule", tolerationSeconds: 60 },
      "tolerationSeconds: 60 works only with",
    ],
  ],
});

itJudges("scheduling", (scheduling) => ({ scheduling }), {
  allowed: [{ nodeSelector: { "topology.kubernetes.io/zone": "a", role: "" } }],
  refused: [
    [{ nodeSelector: { "a b": "x" } }, 'scheduling.nodeSelector: "a b"'],
    [{ nodeSelector: { zone: "a/b" } }, 'scheduling.nodeSelector.zone: "a/b"'],
    [{ priorityClassName: "High" }, 'scheduling.priorityClassName: "High"'],
  ],
});
