import { getErrorMessage } from "../util/errors";
import { YAMLException } from "./jsYaml";

/** Returns a YAML parser's error message without the source excerpt, which may contain a secret. */
export function formatYamlError(error: unknown): string {
  const [line = ""] = getErrorMessage(error).split("\n");
  // Replace the parser's messages about tags and aliases, because they quote the input, which may be secret.
  const isQuoting =
    error instanceof YAMLException && /\b(tag|tags|alias|anchor|handle)\b/.test(line);
  return isQuoting
    ? `a value begins with a character that has a meaning in YAML${/ \(\d+:\d+\)/.exec(line)?.[0] ?? ""}. Put it in quotes.`
    : line;
}
