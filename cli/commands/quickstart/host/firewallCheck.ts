import { once } from "node:events";
import { createServer, type Server } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { shell } from "../../../../components/util";
import type { Address, Api } from "../../../lib/kubernetes/client";
import { nodeAddress } from "../../../lib/kubernetes/localNode";
import { nameOf } from "../../../lib/kubernetes/objectMeta";
import { problemOf } from "../../../lib/kubernetes/podStatus";
import { Failure } from "../../../lib/util/errors";
import { type JsonObject, objectsAt, textAt, textsAt, valueAt } from "../../../lib/util/json";
import { enumerated } from "../../../lib/util/text";
import type { OwnCluster } from "../cluster";
import type { Host } from "./host";

const pod: Address = {
  apiVersion: "v1",
  kind: "Pod",
  name: "opennebula-quickstart-ports",
  namespace: "default",
};

const slice: Address = {
  ...{ apiVersion: "discovery.k8s.io/v1", kind: "EndpointSlice" },
  ...{ name: "kubernetes", namespace: "default" },
};

/** SSH, the console of the first virtual machine, and the cluster's API if it runs here. */
async function portsOf(api: Api, address: string, sshPort: number): Promise<number[]> {
  const found = await api.find(slice).catch(() => undefined);
  const isHere = objectsAt(found, "endpoints").some((one) =>
    textsAt(one, "addresses").includes(address),
  );
  const own = objectsAt(found, "ports").map((one) => Number(valueAt(one, "port")));
  return [sshPort, 5900, ...(isHere ? own : [])];
}

/** Tries from a pod whether it reaches this machine. An error names the missing rule of the firewall. */
export async function tryPorts(
  { api, node }: OwnCluster,
  image: string,
  host: Host,
  sshPort: number,
): Promise<void> {
  const console = await listening(5900);
  try {
    await gone(api);
    const address = nodeAddress(node) ?? "";
    const ports = await portsOf(api, address, sshPort);
    await api.create(podTo(address, ports, nameOf(node) ?? "", image));
    const closed = await closedPorts(api);
    if (closed === "") return;
    const tried = textAt(await api.find(pod), "status", "podIP") ?? "";
    const range = textAt(node, "spec", "podCIDR") ?? `${tried}/16`;
    throw new Failure(
      `Pods don't reach port ${enumerated(closed.split(" "))} of this host. Allow it in the firewall as root, then run this again:\n` +
        `  ${await ruleFor(range, [String(sshPort), "5900:5999", ...ports.slice(2).map(String)], host)}`,
    );
  } finally {
    console.close();
    await api.remove(pod).catch(() => undefined);
  }
}

/** Answers at a port, so that a closed one differs from one where nothing runs yet. It may be taken, which is as good. */
async function listening(port: number): Promise<Server> {
  const server = createServer((socket) => socket.on("error", () => undefined).end());
  await once(server.listen(port), "listening").catch(() => undefined);
  return server;
}

function podTo(
  address: string,
  ports: readonly number[],
  nodeName: string,
  image: string,
): JsonObject {
  const script = `for port in ${ports.join(" ")}; do
    timeout 5 bash -c "</dev/tcp/${address}/$port" 2>/dev/null || closed="\${closed:+$closed }$port"
  done
  echo "closed:\${closed:-}"`;
  const security = { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } };
  const container = { name: "ports", image, command: ["bash", "-c", script] };
  return {
    ...{ apiVersion: "v1", kind: "Pod" },
    metadata: { name: pod.name, namespace: "default" },
    spec: {
      ...{ nodeName, restartPolicy: "Never", activeDeadlineSeconds: 600 },
      ...{ automountServiceAccountToken: false, terminationGracePeriodSeconds: 0 },
      containers: [{ ...container, securityContext: security }],
    },
  };
}

/** The ports that the pod didn't reach, with spaces. */
async function closedPorts(api: Api): Promise<string> {
  let stuck = 0;
  for (;;) {
    const found = await api.find(pod);
    const phase = textAt(found, "status", "phase");
    const [, closed] = /^closed:(.*)$/m.exec(await api.log(pod)) ?? [];
    if (closed !== undefined) return closed;
    stuck = problemOf(found)?.state === "stuck" ? stuck + 1 : 0;
    // What keeps the image from running, `up` explains better. A registry may be away for a moment.
    if (phase === undefined || /Failed|Succeeded/.test(phase) || stuck === 100) return "";
    await sleep(300);
  }
}

async function gone(api: Api): Promise<void> {
  await api.remove(pod);
  while ((await api.find(pod)) !== undefined) await sleep(300);
}

const ofIptables = "ip filter INPUT";

async function ruleFor(range: string, ports: readonly string[], host: Host): Promise<string> {
  const ask = async (command: string, ...words: string[]): Promise<string> =>
    host.has(command) ? host.asRoot(command, ...words).catch(() => "") : "";
  if ((await ask("ufw", "status")).includes("Status: active")) {
    return shell`ufw allow proto tcp from ${range} to any port ${ports.join(",")}`;
  }
  if ((await ask("firewall-cmd", "--state")) === "running") {
    // firewalld discards other tools' rules when it reloads. It also filters what pods send to each other and to the internet.
    return shell`firewall-cmd --permanent --zone=trusted --add-source=${range} && firewall-cmd --reload`;
  }
  const [listed, some] = [await ask("nft", "list", "chains"), ports.join(",")];
  const rules = filtersIn(listed).map((chain) =>
    chain === ofIptables
      ? shell`iptables -I INPUT -s ${range} -p tcp -m multiport --dports ${some} -j ACCEPT`
      : `nft insert rule ${chain} ip saddr ${range} tcp dport '{ ${some.replaceAll(":", "-")} }' accept`,
  );
  const persist =
    "To keep this after a reboot, also add it to /etc/nftables.conf or /etc/iptables/rules.v4.";
  return `${rules.join("\n  ")}\n${persist}`;
}

/** Chains that filter what comes in, from `nft list chains`. What one of them drops, a rule in another doesn't let in. */
function filtersIn(listed: string): string[] {
  const found = listed.split(/^table /m).flatMap((table) => {
    const [, name] = /^((?:inet|ip) \S+) \{/.exec(table) ?? [];
    const chains = table.matchAll(
      /chain (\S+) \{\s*type filter hook input priority (?:filter|0)\b(?! -)/g,
    );
    return name === undefined ? [] : [...chains].map(([, chain]) => `${name} ${chain}`);
  });
  return found.length > 0 ? found : [ofIptables];
}
