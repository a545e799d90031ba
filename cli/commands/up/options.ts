import { shell } from "../../../components/util";
import type { Wishes } from "../../lib/adopt/adopt";
import { withNpmOptions } from "../../lib/args/npmConfig";
import { checkHyphens, commandName } from "../../lib/args/parse";
import { stackMeantBy } from "../../lib/args/suggestions";
import {
  type CommandLine,
  findValue,
  formatFlags,
  isEnabled,
  parseCommandLine,
  readFlagVariables,
} from "../../lib/pulumi/cli/flags";
import { Failure } from "../../lib/util/errors";
import { type Display, displayFor } from "./pulumiFlags";

const commands = ["up", "preview", "refresh", "destroy"] as const;

const purposes: Readonly<Record<(typeof commands)[number], string>> = {
  up: "Deploys what the stack's program declares, after showing it and asking",
  preview: "Shows what `up` would change",
  refresh: "Reads the cluster into Pulumi's state",
  destroy: "Deletes what the stack has deployed, after showing it and asking",
};

const newPassphraseUsage = `  --new-passphrase
                  the old one is lost: begin a new state, and take over what runs
`;

const newCloudUsage = `  --new-cloud     start an empty cloud although the stack's database is gone
`;

const detailsUsage = `  --details       show Pulumi's own rows, too
`;

/** The text of `--help`. */
export function usageOf(command: (typeof commands)[number]): string {
  const saysPlan = command === "up" || command === "preview";
  return `${purposes[command]}. First it names the stack and the cluster.

Example: ${commandName} ${command} --stack live

  --stack NAME    the stack (default: the selected one)
${saysPlan ? detailsUsage : ""}  --local-state   keep a new state in .pulumi without asking
${saysPlan ? newCloudUsage : ""}${command === "up" ? newPassphraseUsage : ""}
All other options go to Pulumi: --yes asks nothing, --diff shows each change. Pulumi lists them with
${commandName} ${shell`pulumi ${command} --help`}.
`;
}

/** Boolean flags that aren't passed on to Pulumi. */
const ownSwitches = ["--details", "--local-state", "--new-cloud", "--new-passphrase"];

// Pulumi also reads these from PULUMI_OPTION_* variables. They decide whether we ask, and what `destroy` deletes.
const variableFlags: Readonly<Record<(typeof commands)[number], readonly string[]>> = {
  up: ["--yes", "--skip-preview"],
  preview: [],
  refresh: ["--preview-only", "--run-program"],
  destroy: ["--preview-only", "--run-program", "--target", "--exclude", "--exclude-protected"],
};

// Pulumi's options that people write without " -- ". Not --yes: a .npmrc may set it for npm's own questions.
const npmOptions = {
  flags: [
    "details",
    "local-state",
    "new-cloud",
    "new-passphrase",
    "continue-on-error",
    "diff",
    "expect-no-changes",
    "preview-only",
    "refresh",
    "run-program",
    "skip-preview",
    "target-dependents",
  ],
  texts: ["stack", "exclude", "parallel", "replace", "target"],
};

// These could lead to another cluster than the one that is announced.
const refused: readonly (readonly [option: RegExp, advice: string])[] = [
  [/^--config/, "--config isn't passed on; write the setting into the stack's file."],
  [/^--cwd$/, "--cwd isn't passed on; run the command in the project's folder."],
  [
    /^--override-env/,
    "--override-env isn't passed on; import the environment in the stack's file.",
  ],
  [/^--remote/, "--remote isn't passed on; run pulumi itself for a remote deployment."],
  [/^--(dry-?run|plan-only)/, "`preview` shows what `up` would change; run that."],
  [
    /^(--(namespace|set|values|file)$|-n)/,
    "Settings are in the stack's file, Pulumi.STACK.yaml; write them there, also the namespace.",
  ],
  [
    /^--(kube-?)?(context|config)$/,
    "The cluster is the current one of kubectl, or in the stack's file; write kubernetes:context there.",
  ],
];

export interface Request extends Wishes {
  readonly command: (typeof commands)[number];
  /** Undefined if none is named. */
  readonly stack: string | undefined;
  readonly localState: boolean;
  /** The passphrase of the stack's state is lost. */
  readonly newPassphrase: boolean;
  /** Options for the engine, in the canonical form of `formatFlags`. */
  readonly options: readonly string[];
  /** Who shows what happens. */
  readonly display: Display;
  /** Nothing is to be said or asked before the update. */
  readonly skipsPreview: boolean;
}

/** True for the commands that compare the program with the cluster. */
export function creates({ command }: Pick<Request, "command">): boolean {
  return command === "up" || command === "preview";
}

/** Reads the options of a verb; `env` has those that npm took out of the command line. */
export function readRequest(
  command: Request["command"],
  given: readonly string[],
  env: NodeJS.ProcessEnv = {},
): Request {
  // Unlike `npm run`, npx passes a "--" on, after which Pulumi would take `--yes` for the URL of a template.
  const args = withNpmOptions(given, env, npmOptions).filter((arg) => arg !== "--");
  checkHyphens(args, ["yes", ...npmOptions.flags, ...npmOptions.texts]);
  const commandLine = parseCommandLine(args, ownSwitches);
  const flags = [
    ...commandLine.flags,
    ...readFlagVariables(variableFlags[command], commandLine.flags, env),
  ];
  if (flags.some(({ name, value = "" }) => name === "--stack" && /^(-|$)/.test(value))) {
    throw new Failure("--stack has no value; write the name of a stack after it.");
  }
  const newPassphrase = isEnabled(flags, "--new-passphrase");
  if (newPassphrase && command !== "up") {
    throw new Failure(`--new-passphrase changes the state; run ${commandName} up with it.`);
  }
  refuseOthers(commandLine);
  const options = formatFlags(
    flags.filter(({ name }) => name !== "--stack" && !ownSwitches.includes(name)),
  );
  const stack = stackMeantBy(findValue(flags, "--stack"));
  const isSkipped = /^(1|t|true)$/i.test(env["PULUMI_SKIP_CONFIRMATIONS"] ?? "");
  return {
    ...{ command, stack, options, newPassphrase },
    localState: isEnabled(flags, "--local-state"),
    isNewCloud: isEnabled(flags, "--new-cloud"),
    isPreview: command === "preview" || isEnabled(flags, "--preview-only"),
    isAgreed: isSkipped || isEnabled(flags, "--yes"),
    skipsPreview: isEnabled(flags, "--skip-preview"),
    display: displayFor(options, isEnabled(flags, "--details")),
  };
}

/** Rejects flags that could lead to another cluster, and positional arguments, which Pulumi would take for a template's URL. */
function refuseOthers({ flags, positionals: [stray] }: CommandLine): void {
  for (const [option, advice] of refused) {
    if (flags.some(({ name }) => option.test(name))) throw new Failure(advice);
  }
  if (stray !== undefined) {
    throw new Failure(
      `Unexpected "${stray}"; write ${shell`--stack ${stackMeantBy(stray)}`} if it is a stack.`,
    );
  }
}
