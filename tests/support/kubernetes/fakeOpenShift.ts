import type { IncomingMessage, ServerResponse } from "node:http";
import {
  type JsonObject,
  getObject,
  getObjects,
  getString,
  getValue,
} from "../../../cli/lib/util/json";
import { FakeApiServer } from "./fakeApiServer";

export const uidRangeAnnotation = "openshift.io/sa.scc.uid-range";

/**
 * What a security context constraint (SCC) allows. SELinux labels are omitted, because OpenShift adds them
 * automatically.
 */
interface Constraint {
  readonly name: string;
  /** The allowed UIDs: any, any except root, or those in the namespace's range. */
  readonly users: "any" | "nonRoot" | "range";
  readonly allowsHost: boolean;
}

/** A subset of the default SCCs, in the order in which admission tries them. */
const constraints: readonly Constraint[] = [
  { name: "anyuid", users: "any", allowsHost: false },
  { name: "restricted-v2", users: "range", allowsHost: false },
  { name: "nonroot-v2", users: "nonRoot", allowsHost: false },
  { name: "privileged", users: "any", allowsHost: true },
];

/**
 * A fake API server with OpenShift's SCC admission. An SCC applies if the pod's ServiceAccount or creator may use it.
 * The pod is admitted by the first SCC that allows all of its settings.
 */
export class FakeOpenShift extends FakeApiServer {
  /** Maps each granted SCC to the group that may use it. */
  readonly grants = new Map<string, string>([["restricted-v2", "system:authenticated"]]);

  protected override handle(
    request: IncomingMessage,
    response: ServerResponse,
    body: string,
  ): void {
    const creator = String(request.headers["impersonate-user"] ?? "admin");
    if (request.url === "/apis/security.openshift.io/v1") {
      const kind = "SecurityContextConstraints";
      const resources = [{ kind, name: kind.toLowerCase(), namespaced: false, verbs: [] }];
      response.writeHead(200, { "content-type": "application/json" });
      response.end(JSON.stringify({ kind: "APIResourceList", resources }));
      return;
    }
    this.denies = (attributes) =>
      !this.isUsable(
        getString(attributes, "name") ?? "",
        creator,
        getString(attributes, "namespace") ?? "",
      );
    this.rejects = () => (body.includes('"kind":"Pod"') ? this.admit(creator, body) : undefined);
    super.handle(request, response, body);
  }

  private admit(creator: string, body: string) {
    const pod = JSON.parse(body) as JsonObject;
    const namespaceName = getString(pod, "metadata", "namespace") ?? "";
    const namespace = this.objects.find(
      (object) => getString(object, "metadata", "name") === namespaceName,
    );
    if (namespace === undefined) {
      return { code: 404, message: `namespaces "${namespaceName}" not found` };
    }
    const range = getString(namespace, "metadata", "annotations", uidRangeAnnotation) ?? "";
    // Pods are rejected until a controller adds the UID range to a new namespace.
    if (range === "") return buildForbidden(`unable to find annotation ${uidRangeAnnotation}`);
    const problems = constraints.map((constraint) =>
      this.isUsable(constraint.name, creator, namespaceName)
        ? listViolations(constraint, pod, range)
        : [`provider "${constraint.name}": Forbidden: not usable by user or serviceaccount`],
    );
    if (problems.some((violations) => violations.length === 0)) return undefined;
    const all = problems.flat().join(", ");
    return buildForbidden(`unable to validate against any security context constraint: [${all}]`);
  }

  private isUsable(constraint: string, creator: string, namespaceName: string): boolean {
    const accounts = ["system:authenticated", `system:serviceaccounts:${namespaceName}`];
    return creator === "admin" || accounts.includes(this.grants.get(constraint) ?? "");
  }
}

function buildForbidden(reason: string) {
  return { code: 403, message: `pods "one-doctor-" is forbidden: ${reason}` };
}

function listViolations({ name, users, allowsHost }: Constraint, pod: JsonObject, range: string) {
  const [first = 0, count = 0] = range.split("/").map(Number);
  const last = first + count - 1;
  const context = getObject(pod, "spec", "securityContext");
  const group = Number(context["fsGroup"] ?? first);
  const violations: string[] = [];
  // `fsGroup` must be the first ID of the range.
  if (users === "range" && group !== first) {
    const value = `[]int64{${group}}: ${group}`;
    violations.push(
      `.spec.securityContext.fsGroup: Invalid value: ${value} is not an allowed group`,
    );
  }
  if (!allowsHost && getValue(pod, "spec", "hostNetwork") === true) {
    const reason = "Invalid value: true: Host network is not allowed to be used";
    violations.push(`.spec.securityContext.hostNetwork: ${reason}`);
  }
  for (const [index, container] of getObjects(pod, "spec", "containers").entries()) {
    const runAsUser = getValue(container, "securityContext", "runAsUser") ?? context["runAsUser"];
    const user = Number(runAsUser ?? first);
    const at = `.containers[${index}].runAsUser: Invalid value: ${user}`;
    const isWithin = user >= first && user <= last;
    if (users === "range" && !isWithin) {
      violations.push(`${at}: must be in the ranges: [${first}, ${last}]`);
    }
    if (users === "nonRoot" && user === 0) {
      violations.push(`${at}: running with the root UID is forbidden`);
    }
  }
  return violations.map((problem) => `provider ${name}: ${problem}`);
}
