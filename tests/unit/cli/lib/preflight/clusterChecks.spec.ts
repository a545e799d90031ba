import { expect } from "chai";
import { checkKubernetesVersion } from "../../../../../cli/commands/doctor";
import { getLoadBalancerAddresses } from "../../../../../cli/lib/kubernetes/frontEnd";
import {
  addSubject,
  getPreflightExitCode,
  fail,
  formatPreflightFindings,
  pass,
  warn,
} from "../../../../../cli/lib/preflight/check";
import { checkNamespaces } from "../../../../../cli/lib/preflight/cluster/namespaces";
import { checkPermissions } from "../../../../../cli/lib/preflight/cluster/rbac";
import { checkStorage } from "../../../../../cli/lib/preflight/cluster/storage";
import {
  checkLoadBalancer,
  checkSshPort,
  checkSysctl,
} from "../../../../../cli/lib/preflight/network/services";
import { type JsonObject, getString } from "../../../../../cli/lib/util/json";
import { buildFrontEndStatefulSet, buildKubeObject } from "../../../../support/cli/desiredState";
import {
  describePreflightCheck,
  type ApiServerOverrides,
} from "../../../../support/cli/preflightCases";

describe("preflight findings", () => {
  it("are printed one per line, and exit with 1 only if a check fails", () => {
    expect(
      formatPreflightFindings(addSubject("Subject", pass("a."), warn("b."), fail("c."))),
    ).to.equal("ok       Subject: a.\nwarning  Subject: b.\nfails    Subject: c.\n");
    expect(
      [
        [pass("a."), warn("b.")],
        [pass("a."), fail("c.")],
      ].map(getPreflightExitCode),
    ).to.deep.equal([0, 1]);
  });

  it("require Kubernetes 1.29", () => {
    const { text } = checkKubernetesVersion("here", "1.28.15");
    expect(text).to.match(/^here runs Kubernetes 1\.28\.15, .* need 1\.29\. Upgrade/);
    expect(checkKubernetesVersion("here", "1.29.0").verdict).to.equal("ok");
    expect(checkKubernetesVersion("here", "v1.31.4+k3s1").text).to.equal(
      "Kubernetes 1.31.4, here.",
    );
    expect(checkKubernetesVersion("here", "v1.35.3-eks-1").text).to.contain("1.35.4 or newer");
    expect(checkKubernetesVersion("here", "v1.35.10").verdict).to.equal("ok");
    expect(checkKubernetesVersion("here", "unknown").verdict).to.equal("fails");
  });
});

const role = buildKubeObject("Role", "one-hypervisors", {
  rules: [{ apiGroups: [""], resources: ["events"], verbs: ["create"] }],
});
const route = { ...buildKubeObject("Route", "one"), apiVersion: "route.openshift.io/v1" };

const [configMap, secret] = [buildKubeObject("ConfigMap", "one"), buildKubeObject("Secret", "one")];
const reviewKeys = ["verb", "group", "resource", "namespace", "name"];
/** Denies the access reviews that match the pattern. */
const denied = (pattern: RegExp): ApiServerOverrides => ({
  denies: (review) => pattern.test(reviewKeys.map((key) => getString(review, key) ?? "").join(" ")),
});

describePreflightCheck("RBAC permissions", checkPermissions, [
  [configMap, [], /^ok .*ConfigMap in namespace one: create, get, patch and delete/],
  [buildKubeObject("Namespace", "one"), [], /: Namespace: create, get, patch and delete\.\n$/],
  [
    [configMap, secret],
    [],
    /^ok .*ConfigMap[^]*\nfails .*Secret in namespace one: you may not create, patch and delete\./,
    denied(/^(?!get).* secrets /),
  ],
  [buildKubeObject("Job", "one"), [], /may not delete\./, denied(/^delete batch jobs one one$/)],
  [route, [], /^fails .*Route \(route\.openshift\.io\/v1\)/],
  [role, [], /^ok .*Roles grant only/m],
  [role, [], /^warning .*Roles .*\(create events\)/m, denied(/ events |^escalate/)],
  [role, [], /^ok .*Roles/m, denied(/ events /)],
]);

const enforcing = (level?: string): JsonObject =>
  buildKubeObject("Namespace", "one", {
    metadata: { labels: level ? { "pod-security.kubernetes.io/enforce": level } : {} },
  });
const rejecting = (pod: string): ApiServerOverrides => ({ refuses: ["POST", 403, pod] });
const quota = 'pods "a" is forbidden: exceeded quota';
const forbidden = 'pods is forbidden: User "me" cannot create resource "pods"';
const constraint = "unable to validate against any security context constraint: []";
const hostNetworkFrontEnd = buildFrontEndStatefulSet({ hostNetwork: true });

describePreflightCheck("namespace", checkNamespaces, [
  [
    [buildKubeObject("Namespace", "one"), buildFrontEndStatefulSet()],
    [],
    /^ok .*doesn't exist yet\. `up` creates it/,
  ],
  [buildFrontEndStatefulSet(), [], /^fails .*Create it, or set createNamespace: true/],
  [
    buildFrontEndStatefulSet(),
    enforcing("restricted"),
    /^ok .*Pod Security "restricted"[^]*accepts the pod/,
  ],
  [buildFrontEndStatefulSet(), enforcing(), /^warning .*enforces Pod Security "privileged"/],
  [hostNetworkFrontEnd, enforcing("baseline"), /^fails .*needs "privileged"/],
  [hostNetworkFrontEnd, enforcing("privileged"), /^ok /],
  [
    buildFrontEndStatefulSet(),
    enforcing("restricted"),
    /^fails .*rejects the pod: .*quota/m,
    rejecting(quota),
  ],
  [
    buildFrontEndStatefulSet(),
    enforcing("restricted"),
    /^fails .*such as `containerLimits: \{ cpu: "2"/m,
    rejecting("denied the request: CPU and memory limits are required"),
  ],
  [
    buildFrontEndStatefulSet(),
    enforcing("restricted"),
    /^warning .*may not create pods/m,
    rejecting(forbidden),
  ],
  [
    [buildFrontEndStatefulSet(), buildKubeObject("Pod", "one-trial")],
    enforcing("restricted"),
    /^fails .*rejects the pods of one-trial: .*No image of this registry/m,
    rejecting('admission webhook "kyverno" denied the request: No image of this registry'),
  ],
  [
    buildFrontEndStatefulSet(),
    enforcing("restricted"),
    /^fails .*add-scc-to-group nonroot-v2 .*:one/m,
    rejecting(constraint),
  ],
]);

const isDefault = { "storageclass.kubernetes.io/is-default-class": "true" };
const slow = buildKubeObject("StorageClass", "slow", { allowVolumeExpansion: false });
const expandable = { metadata: { annotations: isDefault }, allowVolumeExpansion: true };
const both = [slow, buildKubeObject("StorageClass", "fast", expandable)];
const bound = { status: { phase: "Bound" } };
const pvc = (spec: JsonObject = {}, name = "data-one-0", more: JsonObject = {}): JsonObject =>
  buildKubeObject("PersistentVolumeClaim", name, { spec, ...more });
const mounting = (name: string, claimName: string): JsonObject =>
  buildFrontEndStatefulSet({
    volumes: [{ name, persistentVolumeClaim: { claimName } }, { name: "run" }],
  });

describePreflightCheck("storage", checkStorage, [
  [
    [pvc(), mounting("data", "data-one-0")],
    both,
    /^ok .*-0 uses StorageClass fast, which allows volume expansion\.\n$/,
  ],
  [pvc({ storageClassName: "slow" }), both, /^warning .*slow, .*allowVolumeExpansion/],
  [pvc(), slow, /^fails .*no default StorageClass .*: slow\)\. Set storage\.storageClass/],
  [pvc({}, "one-datastores"), slow, /Set storage\.datastores\.storageClass\./],
  [pvc({}, "one-backup"), slow, /Set backup\.repository\.volume\.storageClass\./],
  [
    pvc({ storageClassName: "kept" }, "one-backup"),
    buildKubeObject("StorageClass", "kept", {
      reclaimPolicy: "Retain",
      allowVolumeExpansion: true,
    }),
    /^ok .*one-backup uses StorageClass kept/,
  ],
  [pvc({}, "data-one-database-0"), slow, /Set database\.bundled\.storageClass\./],
  [
    pvc({ storageClassName: "gone" }),
    [],
    /^fails .*StorageClass gone .*not found \(available: none\)/,
  ],
  [
    pvc(),
    [...both, pvc({ storageClassName: "slow" }, "data-one-0", bound)],
    /uses StorageClass slow/,
  ],
  [pvc(), pvc({ storageClassName: "" }, "data-one-0", bound), /^ok .*-0 exists \(Bound\)/],
  [mounting("datastores", "mine"), [], /^fails .* mine .*storage\.datastores\.existingClaim\./],
  [mounting("data", "mine"), [], /^fails .*PVC mine was not found in namespace one/],
  [mounting("data", "mine"), pvc({}, "mine", bound), /^ok .*mine exists \(Bound\)/],
]);

const loadBalancer = (protocols: readonly string[], ...ingress: JsonObject[]): JsonObject =>
  buildKubeObject("Service", "one", {
    spec: { type: "LoadBalancer", ports: protocols.map((protocol) => ({ protocol, port: 4124 })) },
    status: { loadBalancer: { ingress } },
  });
const [tcp, mixed] = [loadBalancer(["TCP"]), loadBalancer(["UDP", "TCP"])];
const assigned = (ip: string): JsonObject => loadBalancer(["TCP"], { ip });

describePreflightCheck("load balancer", checkLoadBalancer, [
  [buildKubeObject("Service", "one", { spec: { type: "ClusterIP" } }), [], /^ok .*Not needed/],
  [mixed, [], /^ok .*UDP and TCP in one Service \(one\)/],
  [tcp, [], /^(?!.*UDP)/],
  [tcp, [assigned("192.0.2.1"), tcp], /^ok .*: 1 of 2 LoadBalancer Services have an address\.\n$/],
  [tcp, [], /^warning .*only `up` can show/],
  [tcp, tcp, /^warning .*Services without an address: 1\./],
  [tcp, [], /^warning .*may not list/, { refuses: ["/services", 403, "services is forbidden"] }],
]);

it("a load balancer's addresses include both hostnames and IP addresses", () => {
  const service = loadBalancer(["TCP"], { hostname: "lb.example.net" }, { ip: "192.0.2.1" });
  expect(getLoadBalancerAddresses(service)).to.deep.equal(["lb.example.net", "192.0.2.1"]);
});

const node = buildKubeObject("Node", "node1", {
  status: { addresses: [{ type: "InternalIP", address: "192.0.2.1" }] },
});
const service = (spec: JsonObject, port = 22): JsonObject =>
  buildKubeObject("Service", "one", { spec: { ...spec, ports: [{ port }] } });
const conflict = /^warning .*Port 22 of Service one shadows .*\(192\.0\.2\.1\)\. Move/;

describePreflightCheck("SSH port conflicts with nodes", checkSshPort, [
  [service({ type: "LoadBalancer" }), [node, assigned("192.0.2.1")], conflict],
  [service({ type: "ClusterIP", externalIPs: ["192.0.2.1"] }), node, conflict],
  [service({ type: "LoadBalancer" }), [node, assigned("192.0.2.9")], ""],
  [service({ type: "ClusterIP", externalIPs: ["192.0.2.9"] }), node, ""],
  [service({ type: "LoadBalancer" }, 80), [node, assigned("192.0.2.1")], ""],
]);

describePreflightCheck("sysctls", checkSysctl, [
  [hostNetworkFrontEnd, [], /^warning .*22 or lower on the node/],
  [buildFrontEndStatefulSet(), [], ""],
]);
