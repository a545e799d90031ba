import { shell } from "../../../components/util";
import { Failure } from "../util/errors";
import { nearest } from "../util/text";
import { type Declaration, type OptionTable } from "./commandSpec";
import { usageOf } from "./help";

/** What a verb can be told to do by the word after it. */
export interface Action {
  /** The words after it, as its explanation has them. */
  readonly form: string;
  /** Sentences that explain it. */
  readonly does: string;
  readonly example: string;
  /** Options of the verb that no action has but this one. */
  readonly own?: readonly string[];
  /** Other words for it. */
  readonly also: readonly string[];
}

export type Actions<Name extends string> = Readonly<Record<Name, Action>>;

/** A verb that has actions. */
export interface ActiveVerb<Name extends string = string> extends Declaration {
  readonly actions: Actions<Name>;
  /** What people look for here and find elsewhere. */
  readonly elsewhere: Readonly<Record<string, string>>;
}

/** All actions of a verb, as its explanation lists them. */
export function actionList(actions: Actions<string>): string {
  const all = Object.entries(actions).map(
    ([name, { form, does }]) => `  ${`${name} ${form}`.trimEnd()}\n${indented(does)}`,
  );
  return all.join("\n");
}

function indented(text: string): string {
  return text.replace(/^/gm, "      ");
}

/** The answer to `--help`: about one action where the words name it, else about all. */
export function actionUsage(declared: ActiveVerb, words: readonly string[]): string {
  const { actions } = declared;
  const name = words.find((word) => word in actions);
  const action = name === undefined ? undefined : actions[name];
  const others = Object.values(actions).flatMap((one) => (one === action ? [] : (one.own ?? [])));
  const options: OptionTable = Object.fromEntries(
    Object.entries(declared.options).filter(([option]) => !others.includes(option)),
  );
  if (name === undefined || action === undefined) return usageOf({ ...declared, options });
  const { form, does, example } = action;
  return usageOf({
    ...declared,
    does,
    form: `${name} ${form}`,
    example,
    options,
    forms: undefined,
  });
}

/** The action that the first word names. An error says what to write instead. */
export function chosenAction<Name extends string>(
  { verb, actions, elsewhere }: ActiveVerb<Name>,
  [word = "", ...others]: readonly string[],
): Name {
  const names = Object.keys(actions) as Name[];
  const found = names.find((name) => name === word);
  if (found !== undefined) return found;
  const later = names.find((name) => others.includes(name));
  if (later !== undefined) {
    throw new Failure(
      `"${word}" stands before ${later}; write ${shell`${verb} ${later} ${word}`} instead.`,
    );
  }
  const advice = elsewhere[word];
  if (advice !== undefined) throw new Failure(`${verb} has no ${word}; ${advice}.`);
  const near = nearest(word, names) ?? names.find((name) => actions[name].also.includes(word));
  const way = near === undefined ? "write one of them." : `did you mean ${near}?`;
  throw new Failure(`"${word}" isn't one of ${names.join(", ")}; ${way}`);
}

/** Refuses options that belong to another action. */
export function checkOwn<Name extends string>(
  { actions }: ActiveVerb<Name>,
  action: Name,
  given: Readonly<Record<string, unknown>>,
): void {
  for (const [name, { own = [] }] of Object.entries<Action>(actions)) {
    const wrong = own.find((option) => (given[option] ?? false) !== false);
    if (name !== action && wrong !== undefined) throw new Failure(`--${wrong} is for ${name}.`);
  }
}
