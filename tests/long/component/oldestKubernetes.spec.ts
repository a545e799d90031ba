import { expect } from "chai";
import { ControlPlane, controlPlaneCommands } from "../../support/kubernetes/controlPlane";
import { skipBecause } from "../../support/mocha/skip";
import { useTools } from "../../support/mocha/tools";
import {
  isBuiltInKind,
  type Manifest,
  renderStackManifests,
  listShippedStacks,
} from "../../support/pulumi/renderedManifests";
import { eventually } from "../../support/util/eventually";
import {
  getAt,
  isObject,
  type Json,
  type JsonObject,
  getListAt,
  getStringAt,
} from "../../support/util/jsonPath";

const oldestVersion = "1.29";
const clusterScoped = ["Namespace", "ClusterRole", "ClusterRoleBinding"];

function buildPath({ apiVersion, kind, metadata }: Manifest): string {
  const group = apiVersion === "v1" ? "/api/v1" : `/apis/${apiVersion}`;
  const scope = clusterScoped.includes(kind) ? "" : `/namespaces/${metadata.namespace ?? ""}`;
  const plural = `${kind.toLowerCase().replace(/y$/, "ie").replace(/ss$/, "sse")}s`;
  return `${group}${scope}/${plural}/${metadata.name}`;
}

/** Paths of the fields that the server accepted but didn't store, as it does when their feature gate is off. */
function findDroppedFields(sent: Json | undefined, stored: Json | undefined, path = ""): string[] {
  if (Array.isArray(sent) || isObject(sent)) {
    return Object.entries(sent).flatMap(([key, value]) =>
      findDroppedFields(value, getAt(stored, key), `${path}.${key}`),
    );
  }
  // Kubernetes omits zero values.
  return stored === undefined && Boolean(sent) ? [path] : [];
}

describe(`the shipped stacks on a Kubernetes ${oldestVersion} control plane`, () => {
  const cluster = new ControlPlane();
  const stored: JsonObject[] = [];
  const dropped: string[] = [];

  useTools(...controlPlaneCommands);
  before(async function () {
    await cluster.start(["statefulset", "endpointslice", "serviceaccount"]);
    const { gitVersion } = await cluster.get<{ gitVersion: string }>("/version");
    if (!gitVersion.startsWith(`v${oldestVersion}.`)) {
      skipBecause(this, `kube-apiserver on PATH is ${gitVersion}`);
    }
    for (const [index, stack] of listShippedStacks().entries()) {
      const namespace = `stack-${index}`;
      await apply({ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } });
      for (const manifest of (await renderStackManifests(stack)).filter(isBuiltInKind)) {
        if (clusterScoped.includes(manifest.kind)) continue;
        await apply({ ...manifest, metadata: { ...manifest.metadata, namespace } });
      }
    }
  });
  after(() => cluster.stop());

  async function apply(manifest: Manifest): Promise<void> {
    const object = await cluster.patch<JsonObject>(buildPath(manifest), "apply", manifest);
    stored.push(object);
    dropped.push(...findDroppedFields(manifest["spec"] as Json, object["spec"], manifest.kind));
  }

  /** Reports the StatefulSet's first pod as a kubelet would, and labels it as a leader does. */
  async function markFirstPodReady(statefulSet: JsonObject): Promise<void> {
    const [namespace, name] = ["namespace", "name"].map((key) =>
      getStringAt(statefulSet, `metadata.${key}`),
    );
    const path = `/api/v1/namespaces/${namespace}/pods/${name}-0`;
    const labels = { "opennebula-kubernetes/leader": "true" };
    await eventually(`${path} exists`, () => cluster.get(path).then(Boolean, () => false));
    await cluster.patch(path, "merge", { metadata: { labels } });
    const ip = "203.0.113.9";
    const conditions = [{ type: "Ready", status: "True" }];
    const status = { phase: "Running", podIP: ip, podIPs: [{ ip }], conditions };
    await cluster.patch(`${path}/status`, "merge", { status });
  }

  async function listEndpointPorts(service: JsonObject): Promise<string[]> {
    const path = `/apis/discovery.k8s.io/v1/namespaces/${getStringAt(service, "metadata.namespace")}`;
    const selector = `kubernetes.io/service-name=${getStringAt(service, "metadata.name")}`;
    const slices = await cluster.get<JsonObject>(
      `${path}/endpointslices?labelSelector=${selector}`,
    );
    const ports = getListAt(slices, "items").flatMap((slice) => getListAt(slice, "ports"));
    return ports.map((port) => getStringAt(port, "name"));
  }

  it("use only fields that this version stores", () => {
    expect(stored).to.have.length.above(20);
    expect(dropped).to.deep.equal([]);
  });

  it("get an endpoint for every Service port", async () => {
    for (const statefulSet of stored.filter(({ kind }) => kind === "StatefulSet")) {
      await markFirstPodReady(statefulSet);
    }
    const services = stored.filter(({ kind }) => kind === "Service");
    expect(services).not.to.be.empty;
    for (const service of services) {
      const name = getStringAt(service, "metadata.name");
      const hasEndpoints = async () => (await listEndpointPorts(service)).length > 0;
      await eventually(`Service ${name} has endpoints`, hasEndpoints);
      const declared = getListAt(service, "spec.ports").map((port) => getStringAt(port, "name"));
      expect(await listEndpointPorts(service), name).to.include.members(declared);
    }
  });
});
