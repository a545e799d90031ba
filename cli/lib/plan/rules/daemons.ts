import { valueAt } from "../../util/json";
import { enumerated } from "../../util/text";
import { type FrontEndChange, stepAt } from "../frontEndChange";
import { type Rule, type Sentence, sentence } from "../planItem";
import { explained } from "./podRestart";
import { argumentsOf } from "./restartReasons";

/** What people know of the roles that can be switched off, and whether they run without being asked for. */
const roles: Readonly<Record<string, readonly [name: string, runs: boolean]>> = {
  fireedge: ["Sunstone", true],
  guacd: ["Sunstone's consoles", true],
  oneflow: ["OneFlow", true],
  onegate: ["OneGate", true],
  hem: ["OpenNebula's hooks", true],
  oneform: ["OneForm", false],
  oneks: ["OneKS", false],
};

/** Sentences about roles that are switched off or on. */
export const rolesRule: Rule = (change) => {
  const sides = argumentsOf(change);
  const statefulSet = stepAt(change, "StatefulSet", "");
  if (sides === undefined || statefulSet === undefined) return [];
  const [before, after] = sides.map((side) => (role: string) => {
    const said = valueAt(side, "services", role, "enabled");
    return said === undefined ? roles[role]?.[1] === true : said === true;
  });
  const names = (isOn: boolean): string[] =>
    Object.entries(roles).flatMap(([role, [name]]) =>
      after?.(role) === isOn && before?.(role) !== isOn ? [name] : [],
    );
  return [false, true].map((isOn) => switched(change, names(isOn), isOn));
};

function switched(
  change: FrontEndChange,
  names: readonly string[],
  isOn: boolean,
): Sentence | undefined {
  if (names.length === 0) return undefined;
  const verb = names.length === 1 && !names[0]?.endsWith("s") ? "is" : "are";
  const head = `${enumerated(names)} ${verb} ${isOn ? "on" : "off"} from`;
  const about = change.steps.filter((step) => step === stepAt(change, "StatefulSet", ""));
  const text = explained(change, `${head} now on`, [], "services");
  return { ...sentence(isOn ? "object" : "loss", text, about, !isOn), clause: `${head} then on` };
}
