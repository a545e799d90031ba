import type { IncomingMessage, ServerResponse } from "node:http";
import {
  type JsonObject,
  getObject,
  getObjects,
  getString,
  getValue,
} from "../../cli/lib/util/json";
import { ApiStub } from "./apiStub";

export const userRange = "openshift.io/sa.scc.uid-range";

/** What a security context constraint allows. All of them want SELinux labels, which OpenShift adds by itself. */
interface Constraint {
  readonly name: string;
  /** Any user but root, any user, or one of the namespace's range. */
  readonly users: "any" | "nonRoot" | "range";
  readonly allowsHost: boolean;
}

/** Some of those that each cluster has, in the order in which they are tried. */
const constraints: readonly Constraint[] = [
  { name: "anyuid", users: "any", allowsHost: false },
  { name: "restricted-v2", users: "range", allowsHost: false },
  { name: "nonroot-v2", users: "nonRoot", allowsHost: false },
  { name: "privileged", users: "any", allowsHost: true },
];

/**
 * A cluster that admits pods by security context constraints. One counts if the pod's own account or who makes the pod may
 * use it, and the first that fits the whole pod is taken.
 */
export class OpenShift extends ApiStub {
  /** The groups that were given a constraint. */
  readonly given = new Map<string, string>([["restricted-v2", "system:authenticated"]]);

  protected override answer(
    request: IncomingMessage,
    response: ServerResponse,
    body: string,
  ): void {
    const maker = String(request.headers["impersonate-user"] ?? "admin");
    if (request.url === "/apis/security.openshift.io/v1") {
      const kind = "SecurityContextConstraints";
      const resources = [{ kind, name: kind.toLowerCase(), namespaced: false, verbs: [] }];
      response.writeHead(200, { "content-type": "application/json" });
      response.end(JSON.stringify({ kind: "APIResourceList", resources }));
      return;
    }
    this.denies = (wanted) =>
      !this.isUsable(getString(wanted, "name") ?? "", maker, getString(wanted, "namespace") ?? "");
    this.refuses = () => (body.includes('"kind":"Pod"') ? this.refusal(maker, body) : undefined);
    super.answer(request, response, body);
  }

  private refusal(maker: string, body: string) {
    const pod = JSON.parse(body) as JsonObject;
    const home = getString(pod, "metadata", "namespace") ?? "";
    const namespace = this.objects.find((one) => getString(one, "metadata", "name") === home);
    if (namespace === undefined) return { code: 404, message: `namespaces "${home}" not found` };
    const range = getString(namespace, "metadata", "annotations", userRange) ?? "";
    // Without the range, which a controller adds to new namespaces, each pod has to wait.
    if (range === "") return refused(`unable to find annotation ${userRange}`);
    const problems = constraints.map((one) =>
      this.isUsable(one.name, maker, home)
        ? problemsOf(one, pod, range)
        : [`provider "${one.name}": Forbidden: not usable by user or serviceaccount`],
    );
    if (problems.some((found) => found.length === 0)) return undefined;
    const all = problems.flat().join(", ");
    return refused(`unable to validate against any security context constraint: [${all}]`);
  }

  private isUsable(constraint: string, maker: string, home: string): boolean {
    const accounts = ["system:authenticated", `system:serviceaccounts:${home}`];
    return maker === "admin" || accounts.includes(this.given.get(constraint) ?? "");
  }
}

function refused(reason: string) {
  return { code: 403, message: `pods "one-doctor-" is forbidden: ${reason}` };
}

function problemsOf({ name, users, allowsHost }: Constraint, pod: JsonObject, range: string) {
  const [first = 0, count = 0] = range.split("/").map(Number);
  const last = first + count - 1;
  const context = getObject(pod, "spec", "securityContext");
  const group = Number(context["fsGroup"] ?? first);
  const found: string[] = [];
  // Of the range, only the first number is allowed for a group.
  if (users === "range" && group !== first) {
    const value = `[]int64{${group}}: ${group}`;
    found.push(`.spec.securityContext.fsGroup: Invalid value: ${value} is not an allowed group`);
  }
  if (!allowsHost && getValue(pod, "spec", "hostNetwork") === true) {
    const reason = "Invalid value: true: Host network is not allowed to be used";
    found.push(`.spec.securityContext.hostNetwork: ${reason}`);
  }
  for (const [index, container] of getObjects(pod, "spec", "containers").entries()) {
    const own = getValue(container, "securityContext", "runAsUser") ?? context["runAsUser"];
    const user = Number(own ?? first);
    const at = `.containers[${index}].runAsUser: Invalid value: ${user}`;
    const isWithin = user >= first && user <= last;
    if (users === "range" && !isWithin) {
      found.push(`${at}: must be in the ranges: [${first}, ${last}]`);
    }
    if (users === "nonRoot" && user === 0) {
      found.push(`${at}: running with the root UID is forbidden`);
    }
  }
  return found.map((problem) => `provider ${name}: ${problem}`);
}
