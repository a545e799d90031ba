import { componentType } from "../../../../components/util";
import {
  findLogin,
  type Login,
  loginName,
  type ProviderPlace,
  type ProviderSettings,
} from "../../../lib/kubernetes/auth/kubeconfig";
import { isFrontEnd } from "../../../lib/kubernetes/frontEndLabels";
import type { RecordedProvider, State } from "../../../lib/pulumi/state/checkpoint";
import { errorText } from "../../../lib/util/errors";
import { objectAt } from "../../../lib/util/json";
import { enumerated } from "../../../lib/util/text";
import { affectedBy } from "../destroy/targets";
import { volumesSentence } from "../destroy/volumes";
import { creates, type Request } from "../options";

const sentences: Readonly<Record<Request["command"], (clusters: string) => string>> = {
  preview: (clusters) => `compares with ${clusters} and changes nothing.`,
  refresh: (clusters) => `reads ${clusters} into the state.`,
  up: (clusters) => `deploys to ${clusters}.`,
  destroy: (clusters) => `deletes from ${clusters}.`,
};

/** Names a stack and the clusters that Pulumi will connect to. */
export function announcement(
  request: Request & { readonly stack: string },
  configured: ProviderSettings,
  { providers: recorded, resources }: State,
  place: ProviderPlace,
): string {
  const { command, stack } = request;
  const loginOf = (settings: ProviderSettings): Login | undefined =>
    settings.isEncrypted === true ? undefined : findLogin(settings, place);
  const usesRecorded = usesState(request, place.env);
  const used = recorded.map((one) => settingsOf(one, configured, usesRecorded));
  const clusters = (used.length > 0 ? used : [configured]).map((settings) => {
    try {
      return loginOf(settings);
    } catch (error) {
      if (!usesRecorded || used.length === 0) throw error;
      throw new Error(
        `The stack was deployed to a cluster that isn't known here. ${errorText(error)} ` +
          "Or add --run-program, which uses the cluster in the stack's present settings.",
        { cause: error },
      );
    }
  });
  const volumes = command === "destroy" ? volumesSentence(affectedBy(request, resources)) : "";
  const sentence = `Stack "${stack}": ${sentences[command](namesOf(clusters))}${volumes}`;
  const others = recorded.flatMap(({ settings }) => {
    try {
      const login = loginOf(settings);
      return login && !clusters.some((one) => one?.server === login.server) ? [login] : [];
    } catch {
      return [];
    }
  });
  return others.length === 0
    ? sentence
    : `${sentence} Its present objects are in ${namesOf(others)}, and Pulumi doesn't move them: use another stack for another cluster.`;
}

/**
 * Settings of the provider by which a command reaches the front-ends: their cluster may be another one than the stack's settings
 * name. Undefined if there is no front-end, and none to make.
 */
export function providerOfFrontEnds(
  request: Request,
  configured: ProviderSettings,
  { providers, resources }: State,
  env: NodeJS.ProcessEnv,
): ProviderSettings | undefined {
  if (!creates(request) && resources.every(({ type }) => type !== componentType)) return undefined;
  const set = resources.find((one) => isFrontEnd(objectAt(one, "inputs")));
  const found = providers.find(({ reference }) => reference === set?.["provider"]);
  return found === undefined ? configured : settingsOf(found, configured, usesState(request, env));
}

/** The configuration decides on the default provider; the program's own ones are as recorded. */
function settingsOf(
  { isDefault, settings }: RecordedProvider,
  configured: ProviderSettings,
  usesRecorded: boolean,
): ProviderSettings {
  return isDefault && !usesRecorded ? configured : settings;
}

// Without the program, Pulumi knows only the providers in the state.
function usesState({ command, options }: Request, env: NodeJS.ProcessEnv): boolean {
  const runsProgram =
    options.some((option) => /^--run-program(=true)?$/.test(option)) ||
    /^(1|t|true)$/i.test(env["PULUMI_RUN_PROGRAM"] ?? "");
  return (command === "destroy" || command === "refresh") && !runsProgram;
}

function namesOf(clusters: readonly (Login | undefined)[]): string {
  const names = clusters.map((cluster) =>
    cluster === undefined ? "the cluster in the stack's encrypted kubeconfig" : loginName(cluster),
  );
  return enumerated([...new Set(names)]);
}
