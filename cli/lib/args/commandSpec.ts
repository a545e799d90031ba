import type { parseArgs, ParseArgsConfig } from "node:util";

/** An option: how it is read, and what the explanation says of it. */
export type Option = NonNullable<ParseArgsConfig["options"]>[string] & {
  /** A word that stands for its value, such as NAME. */
  readonly value?: string;
  /** What it does. The explanation leaves out an option that doesn't say that. */
  readonly does?: string;
};

/** Options by their names, in the order of the explanation. */
export type OptionTable = Readonly<Record<string, Option>>;

/** What a command line says of some options. */
export type Values<All extends OptionTable> = ReturnType<
  typeof parseArgs<{ options: All }>
>["values"];

/** A verb, as its command line is read and explained. */
export interface Declaration<All extends OptionTable = OptionTable> {
  readonly verb: string;
  /** Sentences that explain it. */
  readonly does: string;
  /** Words after the verb, as somebody would type them. */
  readonly example: string;
  /** What may stand there beside options, in general. */
  readonly form?: string;
  /** The same in several lines, with what it does. A verb without it takes no words. */
  readonly forms?: string | undefined;
  readonly options: All;
  /** What else a user has to know, such as the exit codes. */
  readonly notes?: string;
}

/** An option without a value. */
export function flag(does: string) {
  return { type: "boolean", default: false, does } as const;
}

/** An option with a value. */
export function option(value: string, does: string) {
  return { type: "string", value, does } as const;
}

/** Options of several verbs. */
export const programOption = option("FILE", "the program (default: what Pulumi.yaml says)");
export const folderOption = option("DIR", "folder of the project (default: this one)");
export const imageOption = option(
  "REFERENCE",
  "image of the front-end (default: the published one, or else one that it builds with Docker)",
);
