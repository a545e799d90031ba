import { CodedError, poll } from "../../../components/util";
import { toObjectRef, type KubeApi } from "../../lib/kubernetes/client";
import type { Pod } from "../../lib/kubernetes/kinds";
import { getStartBlocker, diagnosePod, isContainerRunning } from "../../lib/kubernetes/pods";
import { TextSink } from "../../lib/kubernetes/streams";
import type { InterruptibleSession } from "../../lib/temporary/interrupts";
import { buildPolicy } from "./manifests";
import { waitForPod } from "./pod";
import type { ImageRelease } from "./targets";

interface ProbeContext {
  readonly api: Pick<KubeApi, "apply" | "create" | "find" | "remove" | "run">;
  readonly session: InterruptibleSession;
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
export async function verifyNetworkPolicies(
  { api, session }: ProbeContext,
  namespace: string,
  release: ImageRelease,
  intervalMs = 500,
): Promise<boolean> {
  const server = buildProbePod("answers", namespace, release);
  const client = buildProbePod("asks", namespace, release);
  const startPod = async (pod: Pod): Promise<Pod> => {
    await api.create(pod);
    return waitForPod(session, async () => {
      const live = (await api.find(toObjectRef(pod))) ?? {};
      return isContainerRunning(live, "check") ? live : getStartBlocker(diagnosePod(live));
    });
  };
  const address = (await startPod(server)).status?.podIP ?? "";
  await startPod(client);
  const command = ["nc", "-z", "-w", "2", address, port];
  const waitForReachability = (expected: boolean): Promise<boolean> => {
    let count = 0;
    return poll(intervalMs, async () => {
      session.signal.throwIfAborted();
      const streams = { stdout: new TextSink(), stderr: new TextSink() };
      const code = await api.run(toObjectRef(client), "check", command, streams);
      if ((code === 0) === expected) return true;
      return ++count < maxProbes ? undefined : false;
    });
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
  for (const pod of [server, client]) await api.remove(toObjectRef(pod));
  return true;
}

/** Builds a pod that complies with the restricted Pod Security level. */
function buildProbePod(
  name: keyof typeof commands,
  namespace: string,
  { image, pullSecrets = [] }: ImageRelease,
): Pod {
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
