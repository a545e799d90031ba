import { setTimeout as sleep } from "node:timers/promises";
import { addressOf, type Api } from "../../../lib/kubernetes/client";
import { Text } from "../../../lib/kubernetes/execStreams";
import { obstacleOf, problemOf, runs } from "../../../lib/kubernetes/podStatus";
import { type JsonObject, textAt } from "../../../lib/util/json";
import type { Release } from "../context";
import type { User } from "../interrupt";
import { awaitedPod } from "./waitForPod";

/** Access to a cluster for a user. */
export interface Tools {
  readonly api: Pick<Api, "apply" | "create" | "find" | "remove" | "run">;
  readonly user: User;
}

/** Questions until the answer counts: a pod may begin to answer after some seconds, and a policy to work. */
const tries = 40;

const port = "8080";
const label = "opennebula-kubernetes/network-check";
const commands = {
  answers: ["ruby", "-rsocket", "-e", `s = TCPServer.new(${port}); loop { s.accept.close }`],
  asks: ["sleep", "600"],
} as const;

/**
 * Tries with two pods of an empty namespace whether the cluster enforces NetworkPolicies, and throws if it doesn't. False
 * if the pods don't reach each other in any case, which shows nothing.
 */
export async function closesNetwork(
  { api, user }: Tools,
  namespace: string,
  release: Release,
  pause = 500,
): Promise<boolean> {
  const [answers, asks] = [
    checkPod("answers", namespace, release),
    checkPod("asks", namespace, release),
  ];
  const address = textAt(await started(api, user, answers), "status", "podIP") ?? "";
  await started(api, user, asks);
  const command = ["nc", "-z", "-w", "2", address, port];
  const becomesOpen = async (wanted: boolean): Promise<boolean> => {
    for (let count = 0; count < tries; count++) {
      user.signal.throwIfAborted();
      const streams = { stdout: new Text(), stderr: new Text() };
      const code = await api.run(addressOf(asks), "check", command, streams);
      if ((code === 0) === wanted) return true;
      await sleep(pause);
    }
    return false;
  };
  if (!(await becomesOpen(true))) return false;
  await api.apply(closing("asks", namespace));
  if (!(await becomesOpen(false))) {
    throw new Error(
      "The cluster doesn't let the copy switch its network off, and doesn't enforce NetworkPolicies either: the copy would reach other machines, so it wasn't made. Allow pods with the capability NET_ADMIN in namespaces with the label opennebula-kubernetes/twin-of.",
    );
  }
  for (const pod of [answers, asks]) await api.remove(addressOf(pod));
  return true;
}

async function started(api: Tools["api"], user: User, pod: JsonObject): Promise<JsonObject> {
  await api.create(pod);
  return awaitedPod(user, async () => {
    const found = (await api.find(addressOf(pod))) ?? {};
    return runs(found, "check") ? found : obstacleOf(problemOf(found));
  });
}

/** A pod that Pod Security lets into every namespace. */
function checkPod(
  name: keyof typeof commands,
  namespace: string,
  { image, pullSecrets = [] }: Release,
): JsonObject {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace, labels: { [label]: name } },
    spec: {
      automountServiceAccountToken: false,
      terminationGracePeriodSeconds: 0,
      imagePullSecrets: pullSecrets.map((each) => ({ name: each })),
      securityContext: {
        ...{ runAsUser: 9869, runAsNonRoot: true },
        seccompProfile: { type: "RuntimeDefault" },
      },
      containers: [
        {
          ...{ name: "check", image, command: [...commands[name]] },
          resources: { requests: { cpu: "10m", memory: "16Mi" } },
          securityContext: {
            allowPrivilegeEscalation: false,
            capabilities: { drop: ["ALL"] },
            readOnlyRootFilesystem: true,
          },
        },
      ],
    },
  };
}

/** Only outgoing connections are closed: some clusters enforce no more than the rules for incoming ones. */
function closing(name: keyof typeof commands, namespace: string): JsonObject {
  const matchLabels = { [label]: name };
  return {
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: { name: "check", namespace },
    spec: { podSelector: { matchLabels }, policyTypes: ["Egress"] },
  };
}
