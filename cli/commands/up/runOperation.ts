import { volumeRecordName } from "../../../components/updateGuards";
import { shell } from "../../../components/util";
import { meetCluster } from "../../lib/adopt/adopt";
import { checkNewStack, checkStackFile } from "../../lib/evaluate/config/stackConfig";
import { absoluteKubeconfig } from "../../lib/kubernetes/auth/kubeconfig";
import type { Place } from "../../lib/pulumi/cli/runner";
import type { Answer, Tools } from "../../lib/pulumi/commandContext";
import type { Cluster } from "../../lib/pulumi/openStack";
import { selectedStack } from "../../lib/pulumi/selectedStack";
import { type Backend, findBackend } from "../../lib/pulumi/state/backend";
import { readState } from "../../lib/pulumi/state/checkpoint";
import {
  loginAdvice,
  makeLocalState,
  missingPassphrase,
} from "../../lib/pulumi/state/localBackend";
import { locksAt, lockText } from "../../lib/pulumi/state/lock";
import { inTime } from "../../lib/util/async";
import { Failure } from "../../lib/util/errors";
import type { JsonObject } from "../../lib/util/json";
import { readProject } from "../../lib/yaml/projectFile";
import { deploy, foresee } from "./deploy";
import { Declared } from "./desiredState";
import { unwantedLoss } from "./destroy/retentionGuard";
import { leaveHypervisors, stayOnHypervisors } from "./destroy/stopMonitoring";
import { affectedBy } from "./destroy/targets";
import { creates, type Request } from "./options";
import { standstills } from "./plan/unreadyFrontEnds";
import { renewPassphrase } from "./stack/resetPassphrase";
import { targetOf } from "./stack/resolveTarget";
import { passingStack } from "./stack/temporaryStack";
import { renewLogin } from "./stack/updateKubeconfig";

/** Runs one of Pulumi's commands on a stack, after naming the cluster that it connects to. */
export async function operate(request: Request, tools: Tools): Promise<Answer> {
  const { place, pulumi, say } = tools;
  // It takes as long as Pulumi's first answer.
  void import("../../lib/kubernetes/clientNode.mjs");
  const stack = request.stack ?? (await selectedStack(pulumi, place));
  // The provider runs in the program's folder, where a relative path means another file.
  const given = { ...place, env: absoluteKubeconfig(place.env, place.folder) };
  if (creates(request)) checkStackFile(place.folder, stack);
  const renewal = { stack, own: given, request };
  const own = request.newPassphrase ? await renewPassphrase(renewal, tools) : given;
  const found = await findBackend(pulumi, stack, own);
  if (found === undefined && !creates(request)) throw new Error(loginAdvice);
  const home = found?.place ?? (await makeLocalState(own, request.localState));
  const passphrase = missingPassphrase(home);
  if (passphrase !== undefined) say(passphrase);
  if (found?.configuration !== undefined) return operateOn(found, request, tools);
  if (creates(request)) checkNewStack(place.folder, stack);
  if (request.isPreview && creates(request)) {
    return passingStack(stack, home, tools, (isMade) =>
      create(request, stack, home, tools, isMade),
    );
  }
  return create(request, stack, home, tools);
}

/** Makes the stack, and runs the command on it. */
async function create(
  request: Request,
  stack: string,
  home: Place,
  tools: Tools,
  isMade: () => void = () => undefined,
): Promise<Answer> {
  const { pulumi } = tools;
  // In the foreground, since Pulumi may ask for a passphrase.
  const option = creates(request) ? ["--create"] : [];
  const code = await pulumi.run(["stack", "select", ...option, stack], home);
  if (code !== 0) return { text: "", code };
  isMade();
  const made = await findBackend(pulumi, stack, home);
  if (made?.configuration !== undefined) return operateOn(made, request, tools);
  const command = shell`pulumi stack init ${stack}`;
  throw new Error(`Pulumi has no stack "${stack}"; create it with ${command}.`);
}

/** The same for a stack that exists. What an error advises then works on this stack, too. */
async function operateOn(backend: Backend, request: Request, tools: Tools): Promise<Answer> {
  try {
    return await operateOnKnown(backend, request, tools);
  } catch (error) {
    await backend.ask(["stack", "select"]).catch(() => undefined);
    throw error;
  }
}

async function operateOnKnown(backend: Backend, request: Request, tools: Tools): Promise<Answer> {
  const { say } = tools;
  if (!request.isPreview) refuseLocked(backend);
  const target = await targetOf(backend, request, tools);
  const { state, configured, cluster } = target;
  if (!creates(request)) {
    return selecting(backend, () => runOther(backend, request, state.resources, cluster, tools));
  }
  if (target.isKnown && (await renewLogin(backend, target, request))) {
    say("The state names the cluster by its new address and certificate now.");
  }
  const { find: declared, fault } = new Declared(backend.stack, tools);
  const situation = {
    ...request,
    backend,
    declared,
    fault,
    configured,
    recorded: state.resources,
    isUncertain: state.isUncertain,
  };
  const hasMoved = cluster && (await meetCluster({ ...situation, api: cluster.api }, say));
  const now = hasMoved ? await readState(backend) : state;
  const { resources: recorded, isInterrupted, isUncertain } = now;
  const notReady = cluster ? await inTime(standstills(cluster.api, recorded), 5, []) : [];
  for (const text of notReady) say(text);
  const subject = {
    ...{ backend, recorded, isInterrupted, cluster, declared },
    request: acceptNewCloud(isUncertain ? refreshing(request, say) : request),
    said: new Set<string>(),
  };
  return selecting(backend, () => (request.isPreview ? foresee : deploy)(subject, tools));
}

/** Translates `--new-cloud` into the option by which the component accepts the loss of its data volume. */
function acceptNewCloud(request: Request): Request {
  if (!request.isNewCloud) return request;
  return { ...request, options: [...request.options, `--replace=**::${volumeRecordName("*")}`] };
}

/** The request with a look at the cluster: else, Pulumi announces once more what an interrupted command has done. */
function refreshing(request: Request, say: Tools["say"]): Request {
  const { options } = request;
  if (options.some((one) => /^(--refresh(=|$)|-[a-z]*r)/.test(one))) return request;
  say("The last command was interrupted, so the cluster is read into the state first.");
  return { ...request, options: [...options, "--refresh"] };
}

/** Selects the stack while something else goes on: Pulumi's own commands then use it without --stack, too. */
async function selecting(backend: Backend, run: () => Promise<Answer>): Promise<Answer> {
  const selected = backend.ask(["stack", "select"]).catch(() => undefined);
  const answer = await run();
  await selected;
  return answer;
}

/** `refresh` and `destroy`, which Pulumi shows itself. */
async function runOther(
  { stack, place }: Backend,
  request: Request,
  recorded: readonly JsonObject[],
  cluster: Cluster | undefined,
  tools: Tools,
): Promise<Answer> {
  const { pulumi } = tools;
  const { command, options } = request;
  const isEnd = command === "destroy" && !request.isPreview;
  const going = isEnd ? affectedBy(request, recorded) : [];
  const { find: declared } = new Declared(stack, tools);
  const refusal = await unwantedLoss(cluster?.api, { recorded, declared }, going);
  if (refusal !== undefined) throw new Failure(refusal);
  const left = await leaveHypervisors(cluster?.api, going);
  const code = await pulumi.run([command, "--stack", stack, ...options], place);
  if (code !== 0) await stayOnHypervisors(cluster?.api, going);
  return { text: code === 0 ? left : "", code };
}

/** Says it before people wait for a preview. Of states that aren't in a folder, Pulumi itself knows it later. */
function refuseLocked({ stack, place }: Backend): void {
  const { name: project } = readProject(place.folder);
  const locked = lockText(locksAt(place.env["PULUMI_BACKEND_URL"], stack, project));
  if (locked !== undefined) throw new Failure(locked);
}
