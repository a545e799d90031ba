import { shell } from "../../../components/util";
import type { OptionSpecs } from "./spec";

/** Options of kubectl and Helm that this CLI lacks, each with the alternative. */
export const foreignOptions: readonly (readonly [pattern: RegExp, hint: string])[] = [
  [
    /^(-n|--(namespace|set|values|file)$)/,
    "Settings, including the namespace, belong in the program or the stack configuration file. Select a stack with --stack.",
  ],
  [
    /^--(kube-?)?(context|config)$/,
    "To select a cluster, set kubernetes:context in the stack configuration file, set KUBECONFIG, or run `kubectl config use-context NAME`.",
  ],
];

/** Returns a hint for the first option in `unparsed`, if commander's spelling suggestion wouldn't help. */
export function findOptionHint(
  unparsed: readonly string[],
  options: OptionSpecs,
): string | undefined {
  const [name = ""] = unparsed.find((arg) => arg.startsWith("-"))?.split("=") ?? [];
  if (Object.hasOwn(options, name.slice(2))) return `${name} takes no value.`;
  if (/^(-o|--output)$/.test(name) && "json" in options) return "Did you mean --json?";
  return foreignOptions.find(([pattern]) => pattern.test(name))?.[1];
}

/** Returns a hint for a positional argument of a command that accepts none. */
export function findArgumentHint(
  arg: string,
  command: string,
  options: OptionSpecs,
): string | undefined {
  if (command === "backup" && arg === "restore") {
    return "To restore a front-end, set the input `restore`. To restore a VM, run `vm-backup restore`.";
  }
  // Word processors replace "--" with a dash.
  const name = arg.replace(/^\p{Pd}+/u, "");
  if (Object.hasOwn(options, name.split("=")[0] ?? "")) return `Did you mean --${name}?`;
  if ("base" in options) return shell`To compare with a Git revision, use --base ${arg}.`;
  if ("stack" in options) return shell`To select a stack, use --stack ${toStackName(arg)}.`;
  return undefined;
}

/** Converts the path of a stack configuration file to the stack name. Returns other values unchanged. */
export function toStackName<Value extends string | undefined>(value: Value): Value | string {
  return value?.replace(/^(.*[/])?Pulumi\.(.+)\.(ya?ml|json)$/, "$2") ?? value;
}
