import { shell } from "../../../../components/util";
import type { ObjectRef, KubeApi } from "../../../lib/kubernetes/client";
import type { Pod } from "../../../lib/kubernetes/kinds";
import { getNodeAddress } from "../../../lib/kubernetes/nodes";
import { getName } from "../../../lib/kubernetes/objects";
import { diagnosePod } from "../../../lib/kubernetes/pods";
import { UsageError } from "../../../lib/util/errors";
import { formatList } from "../../../lib/util/format";
import { pollUntil } from "../../../lib/util/timeouts";
import type { LocalCluster } from "../cluster";
import type { Host } from "./host";

const probePod: ObjectRef<"Pod"> = {
  apiVersion: "v1",
  kind: "Pod",
  name: "opennebula-quickstart-ports",
  namespace: "default",
};

const apiEndpointSlice: ObjectRef<"EndpointSlice"> = {
  apiVersion: "discovery.k8s.io/v1",
  kind: "EndpointSlice",
  name: "kubernetes",
  namespace: "default",
};

/** Returns the ports that pods must reach on this host: SSH, and the Kubernetes API if it runs here. */
async function listRequiredPorts(
  api: KubeApi,
  address: string,
  sshPort: number,
): Promise<number[]> {
  const found = await api.find(apiEndpointSlice).catch(() => undefined);
  const isApiLocal = found?.endpoints?.some(({ addresses }) => addresses?.includes(address));
  const apiPorts = found?.ports?.flatMap(({ port }) => port ?? []) ?? [];
  return [sshPort, ...(isApiLocal ? apiPorts : [])];
}

/** Checks from a pod that this host's ports are reachable. The error includes the missing firewall rule. */
export async function checkFirewall(
  { api, node }: LocalCluster,
  image: string,
  host: Host,
  sshPort: number,
): Promise<void> {
  try {
    await deleteProbePod(api);
    const address = getNodeAddress(node) ?? "";
    const ports = await listRequiredPorts(api, address, sshPort);
    await api.create(buildProbePod(address, ports, getName(node) ?? "", image));
    const closed = await waitForBlockedPorts(api);
    if (closed === "") return;
    const podAddress = (await api.find(probePod))?.status?.podIP ?? "";
    const range = node.spec?.podCIDR ?? `${podAddress}/16`;
    throw new UsageError(
      "PortsBlocked",
      `Pods can't reach port ${formatList(closed.split(" "))} of this host. Add this firewall rule as root, then try again:\n` +
        `  ${await suggestFirewallRule(range, ports.map(String), host)}`,
    );
  } finally {
    await api.remove(probePod).catch(() => undefined);
  }
}

function buildProbePod(
  address: string,
  ports: readonly number[],
  nodeName: string,
  image: string,
): Pod {
  const script = `for port in ${ports.join(" ")}; do
    timeout 5 bash -c "</dev/tcp/${address}/$port" 2>/dev/null || closed="\${closed:+$closed }$port"
  done
  echo "closed:\${closed:-}"`;
  const security = { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } };
  const container = { name: "ports", image, command: ["bash", "-c", script] };
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: probePod.name, namespace: "default" },
    spec: {
      nodeName,
      restartPolicy: "Never",
      activeDeadlineSeconds: 600,
      automountServiceAccountToken: false,
      terminationGracePeriodSeconds: 0,
      containers: [{ ...container, securityContext: security }],
    },
  };
}

/** Waits for the probe pod, and returns the ports that it couldn't reach, separated by spaces. */
async function waitForBlockedPorts(api: KubeApi): Promise<string> {
  let stuckPolls = 0;
  let closed: string | undefined;
  await pollUntil(660, 300, async () => {
    const found = await api.find(probePod);
    const phase = found?.status?.phase;
    [, closed] = /^closed:(.*)$/m.exec(await api.log(probePod)) ?? [];
    if (closed !== undefined) return true;
    stuckPolls = diagnosePod(found)?.state === "stuck" ? stuckPolls + 1 : 0;
    // Skip the firewall check if its pod can't start within 30 s. `up` reports such failures in more detail.
    return phase === undefined || /Failed|Succeeded/.test(phase) || stuckPolls === 100;
  });
  return closed ?? "";
}

async function deleteProbePod(api: KubeApi): Promise<void> {
  await api.remove(probePod);
  if (await pollUntil(600, 300, async () => (await api.find(probePod)) === undefined)) return;
  throw new Error(
    `Pod default/${probePod.name} is still terminating. Check its node and finalizers.`,
  );
}

const iptablesInputChain = "ip filter INPUT";

async function suggestFirewallRule(
  range: string,
  ports: readonly string[],
  host: Host,
): Promise<string> {
  const query = async (command: string, ...args: string[]): Promise<string> =>
    host.hasCommand(command) ? host.runAsRoot(command, ...args).catch(() => "") : "";
  if ((await query("ufw", "status")).includes("Status: active")) {
    return shell`ufw allow proto tcp from ${range} to any port ${ports.join(",")}`;
  }
  if ((await query("firewall-cmd", "--state")) === "running") {
    // Trust the pod range in firewalld, which filters all pod traffic and discards other tools' rules when it reloads.
    return shell`firewall-cmd --permanent --zone=trusted --add-source=${range} && firewall-cmd --reload`;
  }
  const [chainList, portList] = [await query("nft", "list", "chains"), ports.join(",")];
  const rules = parseInputChains(chainList).map((chain) =>
    chain === iptablesInputChain
      ? shell`iptables -I INPUT -s ${range} -p tcp -m multiport --dports ${portList} -j ACCEPT`
      : `nft insert rule ${chain} ip saddr ${range} tcp dport '{ ${portList} }' accept`,
  );
  const persist =
    "To keep this after a reboot, also add it to /etc/nftables.conf or /etc/iptables/rules.v4.";
  return `${rules.join("\n  ")}\n${persist}`;
}

/** Parses the input filter chains from `nft list chains`. Each needs a rule, because a drop in any chain is final. */
function parseInputChains(chainList: string): string[] {
  const found = chainList.split(/^table /m).flatMap((table) => {
    const [, name] = /^((?:inet|ip) \S+) \{/.exec(table) ?? [];
    const chains = table.matchAll(
      /chain (\S+) \{\s*type filter hook input priority (?:filter|0)\b(?! -)/g,
    );
    return name === undefined ? [] : [...chains].map(([, chain]) => `${name} ${chain}`);
  });
  return found.length > 0 ? found : [iptablesInputChain];
}
