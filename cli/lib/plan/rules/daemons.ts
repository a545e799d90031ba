import { valueAt } from "../../util/json";
import { enumerated } from "../../util/text";
import { stepAt } from "../frontEndChange";
import { type Rule, sentence } from "../planItem";
import { explained } from "./podRestart";
import { argumentsOf } from "./restartReasons";

/** The services that can be disabled, by their key in the `services` input. */
const optionalServices = [
  { key: "fireedge", label: "Sunstone", isDefault: true },
  { key: "guacd", label: "the Sunstone console proxy", isDefault: true },
  { key: "oneflow", label: "OneFlow", isDefault: true },
  { key: "onegate", label: "OneGate", isDefault: true },
  { key: "hem", label: "the Hook Execution Manager", isDefault: true },
  { key: "oneform", label: "OneForm", isDefault: false },
  { key: "oneks", label: "OneKS", isDefault: false },
];

/** Reports services that are enabled or disabled. */
export const rolesRule: Rule = (change) => {
  const inputs = argumentsOf(change);
  const statefulSet = stepAt(change, "StatefulSet");
  if (inputs === undefined || statefulSet === undefined) return [];
  return [false, true].map((enabled) => {
    const labels = optionalServices.flatMap(({ key, label, isDefault }) => {
      const [before, after] = inputs.map((args) => {
        const value = valueAt(args, "services", key, "enabled");
        return value === undefined ? isDefault : value === true;
      });
      return after === enabled && before !== enabled ? [label] : [];
    });
    if (labels.length === 0) return undefined;
    const verb = labels.length === 1 ? "is" : "are";
    const summary = `${enumerated(labels)} ${verb} ${enabled ? "enabled" : "disabled"}`;
    const text = explained(change, summary, [], "services");
    const code = enabled ? "FeatureChanged" : "FeatureDisabled";
    return { ...sentence(code, text, [statefulSet], !enabled), restartNote: summary };
  });
};
