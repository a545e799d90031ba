import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { outsideMeshes, type Runtime } from "../image";
import { annotationsOf, autonamedMetadata, commonLabels, type Scope } from "../kubernetes";
import { onFailure } from "../validation";
import { formerInterfaces, interfaceFile, unknownArguments } from "./imageApiVersion";
import { ageSentence, unharmed } from "./podResult";
import { type TestPodSettings, trialSpec } from "./podSpec";
import { missingCode, searchFor } from "./requiredObjects";

// The engine doesn't learn what a Job's pod has said, unless it fails.
const ageScript = `
number=1
[ ! -r ${interfaceFile} ] || number=$(cat ${interfaceFile})
if sentence=$(printenv "TOO_OLD_$number"); then echo "$sentence"; exit ${missingCode}; fi`;

/**
 * The test where the cluster takes no pod without a controller. Elsewhere a pod is better: of a Job's pod, Pulumi only sees
 * whether it ends, so the command \`up\` has to end a Job whose image can't be pulled.
 */
export function createTestJob(
  scope: Scope,
  runtime: Runtime,
  settings: TestPodSettings,
  args: object,
): k8s.batch.v1.Job {
  const { command, ...search } = searchFor(settings);
  const [shell = "", option = "", script = "", ...rest] = command;
  const spec = trialSpec(scope, runtime, settings, {
    ...search,
    command: [shell, option, ageScript + script, ...rest],
    env: ageVariables(runtime.image, args),
  });
  const seconds = settings.startTimeoutSeconds;
  const annotations = {
    ...scope.annotations,
    "pulumi.com/replaceUnready": "true",
    "pulumi.com/timeoutSeconds": String(seconds + 90),
  };
  const labels = { ...outsideMeshes, ...commonLabels(scope, "trial") };
  const template = { metadata: { labels, ...annotationsOf(scope) }, spec };
  return new k8s.batch.v1.Job(
    `${scope.name}-trial`,
    {
      metadata: { ...autonamedMetadata(scope, "trial"), annotations },
      spec: { backoffLimit: 0, activeDeadlineSeconds: seconds + 60, template },
    },
    { ...scope.opts, hooks: tellingWhy(scope, runtime) },
  );
}

function ageVariables(image: pulumi.Output<string>, args: object) {
  return formerInterfaces.flatMap((number) => {
    const unknown = unknownArguments(number, args);
    if (unknown.length === 0) return [];
    const value = image.apply((reference) => ageSentence(reference, unknown) ?? "");
    return [{ name: `TOO_OLD_${number}`, value }];
  });
}

/** Says why the test failed: the provider's own words begin with the state of the Job. */
function tellingWhy({ name, opts: { hooks } }: Scope, { image }: Runtime) {
  let reference = "";
  image.apply((known) => {
    reference = known;
  });
  const { onError = [] } = onFailure(`${name}-tells-why-its-test-failed`, ({ errors }) => {
    const reason = reasonIn(errors, reference);
    if (reason !== undefined) void pulumi.log.error(reason);
  });
  return { ...hooks, onError: [...(hooks?.onError ?? []), ...onError] };
}

const said = /\[Pod [^\]]+\]: (?:containers with unready status: \[[^\]]*\])?\[(\w+)\] ([^\n]+)/g;

/** What the cluster said of the pod's containers; undefined if it said nothing. */
export function reasonIn(errors: readonly string[], image: string): string | undefined {
  const found = [...errors.join("\n").matchAll(said)];
  const [, state, text = ""] = found.find(([, word]) => word !== "ContainerStatusUnknown") ?? [];
  if (state === undefined) return undefined;
  // The script ends with a sentence of its own.
  if (/^(\w+\.|remotes: ).*(make it|leave th)/.test(text)) return `${text.trim()} ${unharmed}`;
  const property = text.includes(image) ? "image" : "database.bundled.reference";
  return `${property}: it can't run in this cluster: ${text.trim().replace(/\.$/, "")}. ${unharmed}`;
}
