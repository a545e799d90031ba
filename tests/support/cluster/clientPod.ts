import { buildUserInfoCall } from "../../image/support/xmlRpc";
import { execInPod, startPod } from "../kubernetes/kubectl";

/** A client pod in the front-end's namespace, with bash, nc and curl. */
export class ClientPod {
  private constructor(private readonly namespace: string) {}

  static async start(namespace: string, image: string): Promise<ClientPod> {
    await startPod(namespace, "client", buildPodSpec(image));
    return new ClientPod(namespace);
  }

  /** Runs a script and returns its stdout. */
  run(script: string, input = ""): Promise<string> {
    return execInPod({ namespace: this.namespace, pod: "client" }, script, input);
  }

  /** Lists the TCP ports that the pod cannot connect to. */
  async listUnreachablePorts(address: string, ports: readonly number[]): Promise<number[]> {
    const list = ports.join(" ");
    const output = await this.run(
      `for port in ${list}; do { nc -z -w 5 ${address} $port >&2 || echo $port; } & done; wait`,
    );
    return output.split("\n").filter(Boolean).map(Number);
  }

  /** Sends one datagram. */
  async send(address: string, port: number, text: string): Promise<void> {
    await this.run(`cat >/dev/udp/${address}/${port}`, text);
  }

  /** Returns the HTTP status of a URL. */
  getStatus(url: string): Promise<string> {
    return this.run(`curl -s -o /dev/null -w '%{http_code}' --max-time 20 '${url}'`);
  }

  /** Returns true if oned accepts the credentials. */
  async canLogIn(address: string, name: string, password: string): Promise<boolean> {
    const url = `http://${address}:2633/RPC2`;
    const curl = `curl -fsS --max-time 20 -H 'Content-Type: text/xml' --data-binary @- ${url}`;
    return (await this.run(curl, buildUserInfoCall(password, name))).includes(
      "<boolean>1</boolean>",
    );
  }
}

function buildPodSpec(image: string): object {
  return {
    automountServiceAccountToken: false,
    terminationGracePeriodSeconds: 1,
    securityContext: { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } },
    containers: [
      {
        name: "client",
        image,
        command: ["/usr/bin/tini", "--", "sleep", "infinity"],
        securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } },
      },
    ],
  };
}
