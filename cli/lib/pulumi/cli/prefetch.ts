import type { Place, Pulumi, Result } from "./runner";

/**
 * Pulumi, with its first answers asked for before the code that needs them is loaded, since both take as long. A question is answered
 * anew where something has happened since, or where other settings of Pulumi apply.
 */
export function askingAhead(
  pulumi: Pulumi,
  place: Place,
  questions: readonly (readonly string[])[],
): Pulumi {
  const asked = new Map<string, Promise<Result>>();
  const settings = settingsIn(place);
  const own = { folder: place.folder, env: withoutAgents(place.env) };
  for (const words of questions) {
    const answer = pulumi.ask(words, own);
    // Who needs it hears of an error.
    answer.catch(() => undefined);
    asked.set(words.join(" "), answer);
  }
  const ask: Pulumi["ask"] = (words, at, input) => {
    const key = words.join(" ");
    const answer = settingsIn(at) === settings ? asked.get(key) : undefined;
    if (answer === undefined && words[0] !== "config") asked.clear();
    asked.delete(key);
    return answer ?? pulumi.ask(words, at, input);
  };
  return {
    ask,
    run: (...given) => {
      asked.clear();
      return pulumi.run(...given);
    },
    observe: (...given) => pulumi.observe(...given),
  };
}

function settingsIn({ folder, env }: Place): string {
  const own = Object.entries(env).filter(([name]) => name.startsWith("PULUMI_"));
  return JSON.stringify([folder, own.sort()]);
}

// Pulumi recognizes coding agents by these variables, and creates an account for them if there is no login.
const agentVariables =
  /^(AI_AGENT|ANTIGRAVITY_AGENT|AUGMENT_AGENT|CLAUDE_?CODE\w*|CODEX_\w+|COPILOT_\w+|CURSOR_\w+|GEMINI_CLI|GOOSE_PROVIDER|OPENCODE\w*|REPL_ID)$/;

/** The environment of somebody who types. */
export function withoutAgents(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(env).filter(([name]) => !agentVariables.test(name)));
}
