import { nearest } from "../util/text";

/** Names that other commands give to options of this one. */
const otherNames: Readonly<Record<string, readonly string[]>> = {
  base: ["against", "from", "with"],
  cwd: ["C", "chdir", "project"],
  delete: ["clean", "cleanup", "down", "remove", "rm", "stop", "uninstall"],
  opennebula: ["version"],
  out: ["dir", "directory", "o", "outdir", "output", "output-dir"],
  json: ["format", "j", "o", "output"],
  stack: ["env", "environment", "release"],
};

function called(name: string, known: readonly string[]): string | undefined {
  return Object.keys(otherNames).find(
    (one) => known.includes(one) && otherNames[one]?.includes(name),
  );
}

/** Options of kubectl, Helm and Pulumi that no verb has, and what to do instead. */
const instead: readonly (readonly [names: RegExp, advice: string])[] = [
  [/^(n|namespace)$/, "the stack knows its namespace, so name only the stack, with --stack"],
  [
    /^(kube-)?context$/,
    "write kubernetes:context into the stack's file, or run kubectl config use-context NAME",
  ],
  [/^kubeconfig$/, "set the variable KUBECONFIG"],
  [/^(f|file|values|set|config|c)$/, "settings are in the stack's file, Pulumi.STACK.yaml"],
  [/^(w|watch)$/, "put the command watch before this one"],
  [/^(y|yes|force|assume-yes)$/, "nothing is asked, so leave it out"],
];

/** Words that people write after a verb that has none, and what to do instead. */
const afterVerbs: Readonly<Record<string, readonly (readonly [words: RegExp, advice: string])[]>> =
  {
    backup: [
      [
        /^restore$/,
        "write `restore` into the stack's file for a front-end, or run vm-backup restore for a virtual machine",
      ],
      [/^(create|make|new|now|run|start)$/, "leave it out, since a backup is made now"],
      [/^(get|list|ls|show|status)$/, "status shows the newest one"],
    ],
    demo: [[/^(create|run|start|up)$/, "leave it out"]],
  };

/** What to write instead of a word after a verb that takes none; undefined if nobody knows. */
export function wordHabit(word: string, verb: string): string | undefined {
  return afterVerbs[verb]?.find(([words]) => words.test(word))?.[1];
}

/** The stack that somebody means who writes the name of its file. */
export function stackMeantBy<Word extends string | undefined>(word: Word): Word | string {
  return word?.replace(/^(.*[/])?Pulumi\.(.+)\.(ya?ml|json)$/, "$2") ?? word;
}

/** What to write for an option that a verb doesn't have, as the end of a sentence; undefined if nobody knows. */
export function optionAdvice(name: string, known: readonly string[]): string | undefined {
  const own = nearest(name, known) ?? called(name, known);
  if (own !== undefined) return `did you mean --${own}?`;
  const advice = instead.find(([names]) => names.test(name))?.[1];
  return advice && `${advice}.`;
}

/** The option that somebody means who leaves out its hyphens, or writes others than "-"; undefined for other words. */
export function optionMeantBy(word: string, known: readonly string[]): string | undefined {
  const [, hyphens = "", name = "", value = ""] =
    /^([-\u2010-\u2015\u2212]*)([^=]*)(=.*)?$/su.exec(word) ?? [];
  if (known.includes(name)) return `--${name}${value}`;
  const meant = called(name, known);
  return hyphens === "" && meant !== undefined && name.length > 1 ? `--${meant}` : undefined;
}
