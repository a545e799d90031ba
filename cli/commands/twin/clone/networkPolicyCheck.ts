import { setTimeout as sleep } from "node:timers/promises";
import { CodedError } from "../../../../components/util";
import { addressOf, type Api } from "../../../lib/kubernetes/client";
import { Text } from "../../../lib/kubernetes/execStreams";
import { obstacleOf, problemOf, runs } from "../../../lib/kubernetes/podStatus";
import { type JsonObject, textAt } from "../../../lib/util/json";
import type { Release } from "../context";
import type { User } from "../interrupt";
import { buildPolicy } from "./manifests";
import { awaitedPod } from "./waitForPod";

interface ProbeContext {
  readonly api: Pick<Api, "apply" | "create" | "find" | "remove" | "run">;
  readonly user: User;
}

/** Maximum number of probes. Both the server and a new policy can take several seconds to become effective. */
const maxProbes = 40;

const port = "8080";
const label = "opennebula-kubernetes/network-check";
const commands = {
  answers: ["ruby", "-rsocket", "-e", `s = TCPServer.new(${port}); loop { s.accept.close }`],
  asks: ["sleep", "600"],
} as const;

/**
 * Uses two pods in an empty namespace to verify that the cluster enforces NetworkPolicies, and throws if it doesn't.
 * Returns false if the test is inconclusive because the pods can't connect even without a policy.
 */
export async function closesNetwork(
  { api, user }: ProbeContext,
  namespace: string,
  release: Release,
  intervalMs = 500,
): Promise<boolean> {
  const server = buildProbePod("answers", namespace, release);
  const client = buildProbePod("asks", namespace, release);
  const startPod = async (pod: JsonObject): Promise<JsonObject> => {
    await api.create(pod);
    return awaitedPod(user, async () => {
      const live = (await api.find(addressOf(pod))) ?? {};
      return runs(live, "check") ? live : obstacleOf(problemOf(live));
    });
  };
  const address = textAt(await startPod(server), "status", "podIP") ?? "";
  await startPod(client);
  const command = ["nc", "-z", "-w", "2", address, port];
  const waitForReachability = async (expected: boolean): Promise<boolean> => {
    for (let count = 0; count < maxProbes; count++) {
      user.signal.throwIfAborted();
      const streams = { stdout: new Text(), stderr: new Text() };
      const code = await api.run(addressOf(client), "check", command, streams);
      if ((code === 0) === expected) return true;
      await sleep(intervalMs);
    }
    return false;
  };
  if (!(await waitForReachability(true))) return false;
  // Test an egress rule, because some network plugins enforce only ingress rules.
  const podSelector = { matchLabels: { [label]: "asks" } };
  await api.apply(buildPolicy("check", namespace, { podSelector, policyTypes: ["Egress"] }));
  if (!(await waitForReachability(false))) {
    throw new CodedError(
      "NetworkPolicyNotEnforced",
      "The clone wasn't created because it can't be isolated: the cluster neither allows it to disable its network nor enforces NetworkPolicies. Allow pods with the NET_ADMIN capability in namespaces labeled opennebula-kubernetes/twin-of.",
    );
  }
  for (const pod of [server, client]) await api.remove(addressOf(pod));
  return true;
}

/** Builds a pod that complies with the restricted Pod Security level. */
function buildProbePod(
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
      imagePullSecrets: pullSecrets.map((secret) => ({ name: secret })),
      securityContext: {
        runAsUser: 9869,
        runAsNonRoot: true,
        seccompProfile: { type: "RuntimeDefault" },
      },
      containers: [
        {
          name: "check",
          image,
          command: [...commands[name]],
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
