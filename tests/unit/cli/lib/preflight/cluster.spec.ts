import { expect } from "chai";
import { versionFinding } from "../../../../../cli/commands/doctor/runChecks";
import { addressesOf } from "../../../../../cli/lib/kubernetes/frontEndLabels";
import { namespaceFindings } from "../../../../../cli/lib/preflight/cluster/namespace";
import { accessFindings } from "../../../../../cli/lib/preflight/cluster/rbac";
import { storageFindings } from "../../../../../cli/lib/preflight/cluster/storage";
import { balancerFindings } from "../../../../../cli/lib/preflight/network/loadBalancer";
import { sshFindings, sysctlFindings } from "../../../../../cli/lib/preflight/network/sshPort";
import {
  about,
  exitCodeOf,
  fails,
  findingLines,
  ok,
  warning,
} from "../../../../../cli/lib/preflight/result";
import { type JsonObject, textAt } from "../../../../../cli/lib/util/json";
import { frontEndOf, objectOf } from "../../../../support/declaredStack";
import { doctorSays, type Special } from "../../../../support/looks";

describe("doctor, findings", () => {
  it("are a line each, and end with 1 only where something fails", () => {
    expect(findingLines(about("Subject", ok("a."), warning("b."), fails("c.")))).to.equal(
      "ok       Subject: a.\nwarning  Subject: b.\nfails    Subject: c.\n",
    );
    expect(
      [
        [ok("a."), warning("b.")],
        [ok("a."), fails("c.")],
      ].map(exitCodeOf),
    ).to.deep.equal([0, 1]);
  });

  it("tell the cluster's version, which has to be 1.29", () => {
    const { text } = versionFinding("here", "1.28.15");
    expect(text).to.match(/^here has Kubernetes 1\.28\.15, .* need 1\.29; upgrade/);
    expect(versionFinding("here", "1.29.0").verdict).to.equal("ok");
    expect(versionFinding("here", "v1.31.4+k3s1").text).to.equal("Kubernetes 1.31.4, here.");
    expect(versionFinding("here", "unknown").verdict).to.equal("fails");
  });
});

const role = objectOf("Role", "one-hypervisors", {
  rules: [{ apiGroups: [""], resources: ["events"], verbs: ["create"] }],
});
const route = { ...objectOf("Route", "one"), apiVersion: "route.openshift.io/v1" };

const [configMap, secret] = [objectOf("ConfigMap", "one"), objectOf("Secret", "one")];
const asked = ["verb", "group", "resource", "namespace", "name"];
/** The user may do all but this. */
const denied = (pattern: RegExp): Special => ({
  denies: (review) => pattern.test(asked.map((key) => textAt(review, key) ?? "").join(" ")),
});

doctorSays("rights of the user", accessFindings, [
  [configMap, [], /^ok .*ConfigMap in namespace one: create, get, patch and delete/],
  [objectOf("Namespace", "one"), [], /: Namespace: create, get, patch and delete\.\n$/],
  [
    [configMap, secret],
    [],
    /^ok .*ConfigMap[^]*\nfails .*Secret in namespace one: this user may not create, patch and delete;/,
    denied(/^(?!get).* secrets /),
  ],
  [objectOf("Job", "one"), [], /may not delete;/, denied(/^delete batch jobs one one$/)],
  [route, [], /^fails .*has no Route of route\.openshift\.io\/v1/],
  [role, [], /^ok .*: Roles of the stack grant only/m],
  [role, [], /^warning .*Roles .*\(create events\)/m, denied(/ events |^escalate/)],
  [role, [], /^ok .*: Roles/m, denied(/ events /)],
]);

const enforcing = (level?: string): JsonObject =>
  objectOf("Namespace", "one", {
    metadata: { labels: level ? { "pod-security.kubernetes.io/enforce": level } : {} },
  });
const refusing = (pod: string): Special => ({ refuses: ["POST", 403, pod] });
const quota = 'pods "a" is forbidden: exceeded quota';
const forbidden = 'pods is forbidden: User "me" cannot create resource "pods"';
const constraint = "unable to validate against any security context constraint: []";
const onNode = frontEndOf({ hostNetwork: true });

doctorSays("namespace", namespaceFindings, [
  [[objectOf("Namespace", "one"), frontEndOf()], [], /^ok .*doesn't exist yet; `up` creates it/],
  [frontEndOf(), [], /^fails .*create it, or set createNamespace: true/],
  [frontEndOf(), enforcing("restricted"), /^ok .*Pod Security "restricted"[^]*accepts the pod/],
  [frontEndOf(), enforcing(), /^warning .*enforces Pod Security "privileged"/],
  [onNode, enforcing("baseline"), /^fails .*needs "privileged"/],
  [onNode, enforcing("privileged"), /^ok /],
  [frontEndOf(), enforcing("restricted"), /^fails .*refuses the pod: .*quota/m, refusing(quota)],
  [
    frontEndOf(),
    enforcing("restricted"),
    /^fails .*such as `containerLimits: \{ cpu: "2"/m,
    refusing("denied the request: CPU and memory limits are required"),
  ],
  [frontEndOf(), enforcing("restricted"), /^warning .*may not create pods/m, refusing(forbidden)],
  [
    [frontEndOf(), objectOf("Pod", "one-trial")],
    enforcing("restricted"),
    /^fails .*refuses the pod one-trial: .*No image of this registry/m,
    refusing('admission webhook "kyverno" denied the request: No image of this registry'),
  ],
  [
    frontEndOf(),
    enforcing("restricted"),
    /^fails .*add-scc-to-group nonroot-v2 .*:one/m,
    refusing(constraint),
  ],
]);

const isDefault = { "storageclass.kubernetes.io/is-default-class": "true" };
const slow = objectOf("StorageClass", "slow", { allowVolumeExpansion: false });
const growing = { metadata: { annotations: isDefault }, allowVolumeExpansion: true };
const both = [slow, objectOf("StorageClass", "fast", growing)];
const bound = { status: { phase: "Bound" } };
const claim = (spec: JsonObject = {}, name = "data-one-0", more: JsonObject = {}): JsonObject =>
  objectOf("PersistentVolumeClaim", name, { spec, ...more });
const mounting = (name: string, claimName: string): JsonObject =>
  frontEndOf({ volumes: [{ name, persistentVolumeClaim: { claimName } }, { name: "run" }] });

doctorSays("storage", storageFindings, [
  [
    [claim(), mounting("data", "data-one-0")],
    both,
    /^ok .*-0 has the storage class fast, .* grow\.\n$/,
  ],
  [claim({ storageClassName: "slow" }), both, /^warning .*slow, whose volumes can't grow/],
  [claim(), slow, /^fails .*no default storage class .*: slow\); set storage\.storageClass/],
  [claim({}, "one-datastores"), slow, /; set storage\.datastores\.storageClass\./],
  [claim({}, "one-backup"), slow, /; set backup\.repository\.volume\.storageClass\./],
  [
    claim({ storageClassName: "gone-with-it" }, "one-backup"),
    objectOf("StorageClass", "gone-with-it", { reclaimPolicy: "Delete" }),
    /^warning .*one-backup keeps the backups in the namespace .* such as a bucket/,
  ],
  [
    claim({ storageClassName: "kept" }, "one-backup"),
    objectOf("StorageClass", "kept", { reclaimPolicy: "Retain", allowVolumeExpansion: true }),
    /^ok .*one-backup has the storage class kept/,
  ],
  [claim({}, "data-one-database-0"), slow, /; set database\.bundled\.storageClass\./],
  [claim({ storageClassName: "gone" }), [], /^fails .*no storage class gone .*\(existing: none\)/],
  [
    claim(),
    [...both, claim({ storageClassName: "slow" }, "data-one-0", bound)],
    /the storage class slow/,
  ],
  [claim(), claim({ storageClassName: "" }, "data-one-0", bound), /^ok .*-0 exists \(Bound\)/],
  [mounting("datastores", "mine"), [], /^fails .* mine .*storage\.datastores\.existingClaim\./],
  [mounting("data", "mine"), [], /^fails .*no claim mine in namespace one/],
  [mounting("data", "mine"), claim({}, "mine", bound), /^ok .*mine exists \(Bound\)/],
]);

const balanced = (protocols: readonly string[], ...ingress: JsonObject[]): JsonObject =>
  objectOf("Service", "one", {
    spec: { type: "LoadBalancer", ports: protocols.map((protocol) => ({ protocol, port: 4124 })) },
    status: { loadBalancer: { ingress } },
  });
const [tcp, mixed] = [balanced(["TCP"]), balanced(["UDP", "TCP"])];
const given = (ip: string): JsonObject => balanced(["TCP"], { ip });

doctorSays("load balancer", balancerFindings, [
  [objectOf("Service", "one", { spec: { type: "ClusterIP" } }), [], /^ok .*isn't needed/],
  [mixed, [], /^ok .*has to accept UDP and TCP in one Service \(one\)/],
  [tcp, [], /^(?!.*UDP)/],
  [tcp, [given("192.0.2.1"), tcp], /^ok .*: 1 of 2 Services have an address from it\.\n$/],
  [tcp, [], /^warning .*only `up` shows/],
  [tcp, tcp, /^warning .*Services without an address: 1;/],
  [tcp, [], /^warning .*may not list/, { refuses: ["/services", 403, "services is forbidden"] }],
]);

it("doctor, load balancer: has a name or a number for each address", () => {
  const service = balanced(["TCP"], { hostname: "lb.example.net" }, { ip: "192.0.2.1" });
  expect(addressesOf(service)).to.deep.equal(["lb.example.net", "192.0.2.1"]);
});

const node = objectOf("Node", "node1", {
  status: { addresses: [{ type: "InternalIP", address: "192.0.2.1" }] },
});
const service = (spec: JsonObject, port = 22): JsonObject =>
  objectOf("Service", "one", { spec: { ...spec, ports: [{ port }] } });
const taken = /^warning .*port 22 of one hides the SSH servers of nodes.*\(192\.0\.2\.1\); move/;

doctorSays("SSH of the nodes", sshFindings, [
  [service({ type: "LoadBalancer" }), [node, given("192.0.2.1")], taken],
  [service({ type: "ClusterIP", externalIPs: ["192.0.2.1"] }), node, taken],
  [service({ type: "LoadBalancer" }), [node, given("192.0.2.9")], ""],
  [service({ type: "ClusterIP", externalIPs: ["192.0.2.9"] }), node, ""],
  [service({ type: "LoadBalancer" }, 80), [node, given("192.0.2.1")], ""],
]);

doctorSays("sysctls", sysctlFindings, [
  [onNode, [], /^warning .*22 or lower on the node/],
  [frontEndOf(), [], ""],
]);
