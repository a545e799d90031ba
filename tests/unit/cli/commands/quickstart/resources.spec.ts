import { expect } from "chai";
import {
  removeVmAndHostFiles,
  isNamespaceShared,
  listForeignObjects,
  findManagedNamespace,
  releaseVolumes,
  removeVolumes,
  waitForNamespaceDeletion,
} from "../../../../../cli/commands/quickstart/resources";
import { ApiError, type KubeApi } from "../../../../../cli/lib/kubernetes/client";
import type { StateResource } from "../../../../../cli/lib/pulumi/state/deployment";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { FakeOneCommands, readText } from "../../../../support/cli/fakeOneCommands";
import { useFakeApiServer } from "../../../../support/kubernetes/fakeApiServer";
import { runForOutput } from "../../../../support/util/runCommand";
import { TempDir, createTempDir } from "../../../../support/util/tempDir";

const buildLabels = (name: string): JsonObject => ({
  "app.kubernetes.io/managed-by": "opennebula-kubernetes",
  "app.kubernetes.io/instance": name,
});

const buildObject = (kind: string, name: string, labels: JsonObject = {}): JsonObject => ({
  apiVersion: "v1",
  kind,
  metadata: {
    name,
    namespace: "quick",
    labels,
  },
});

describe("quickstart teardown", () => {
  const cluster = useFakeApiServer();
  const namespace = { apiVersion: "v1", kind: "Namespace" };
  const resources: readonly StateResource[] = [
    { type: "kubernetes:batch/v1:Job", urn: "urn:pulumi:quick::quick-hypervisors" },
    // The program reads the namespace, and doesn't manage it.
    {
      type: "kubernetes:core/v1:Namespace",
      urn: "urn:pulumi:quick::quick",
      external: true,
      outputs: { metadata: { uid: "7" } },
    },
  ];
  const stack = {
    name: "quick",
    namespace: "quick",
    hypervisor: "box",
    listResources: () => Promise.resolve([...resources]),
  };
  let one: FakeOneCommands;
  beforeEach(() => {
    one = new FakeOneCommands();
    one.add("host", { NAME: "box" });
    one.export("Alpine Linux 3.24", "alpine");
    one.instantiate("alpine", "first");
  });
  const connect = async (): Promise<KubeApi> => {
    const api = await cluster.api();
    api.output = (...args) => one.output(...args);
    return api;
  };
  const addNamespace = (labels = buildLabels("quick")): void => {
    cluster.objects.push({ ...namespace, metadata: { name: "quick", uid: "7", labels } });
  };

  it("finds no foreign objects in a new cloud, and deletes its VM and host by ID", async () => {
    addNamespace();
    expect(await listForeignObjects(await connect(), stack)).to.deep.equal([]);
    const [vm, host] = [readText(one.all("vm")[0], "ID"), readText(one.all("host")[0], "ID")];
    await removeVmAndHostFiles(await connect(), stack);
    expect(one.changes.filter((command) => command.startsWith("one"))).to.deep.equal([
      `onevm terminate --hard ${vm}`,
      `onehost delete ${host}`,
    ]);
  });

  for (const [kind, fields, expected] of [
    ["vm", { NAME: "first" }, "VM first"],
    ["vm", { NAME: "first           with a long name" }, "VM first           with a long name"],
    ["vm", { NAME: "</NAME></VM>" }, "VM </NAME></VM>"],
    ["host", { NAME: "kvm2" }, "host kvm2"],
    ["image", { NAME: "disk" }, "image disk"],
    ["image", { NAME: "alpine", UID: "5" }, "image alpine"],
  ] as const) {
    it(`deletes nothing if a user has added the ${expected}`, async () => {
      addNamespace();
      one.add(kind, fields);
      expect(await listForeignObjects(await connect(), stack)).to.deep.equal([expected]);
      expect(await removeVmAndHostFiles(await connect(), stack).catch(String)).to.contain(
        "nothing was deleted",
      );
      expect(one.changes).to.deep.equal([]);
    });
  }

  it("doesn't mistake another user's VM for the first VM", async () => {
    addNamespace();
    Object.assign(one.all("vm")[0] ?? {}, { UID: "5" });
    expect(await listForeignObjects(await connect(), stack)).to.deep.equal(["VM first"]);
  });

  for (const failing of ["onevm", "onehost", "oneimage"]) {
    it(`deletes nothing if ${failing} can't reach oned`, async () => {
      addNamespace();
      const scratch = new TempDir(createTempDir());
      const script = 'echo "Failed to open TCP connection to localhost:2633" >&2; exit 255';
      const failingScript = scratch.write(failing, `#!/bin/sh\n${script}\n`, 0o755);
      const api = await cluster.api();
      api.output = (pod, container, args) =>
        args[0] === failing ? runForOutput(failingScript, []) : one.output(pod, container, args);
      expect(await listForeignObjects(api, stack).catch(String)).to.match(
        /localhost:2633.*nothing was deleted/s,
      );
      expect(await removeVmAndHostFiles(api, stack).catch(String)).to.contain("localhost:2633");
      expect(one.changes).to.deep.equal([]);
    });
  }

  for (const output of ["", "shop-db\n", "<VM_POOL><VM><NAME>first</NAME></VM>"]) {
    it(`reports unidentified objects if OpenNebula prints ${JSON.stringify(output)}`, async () => {
      addNamespace();
      const api = await cluster.api();
      api.output = () => Promise.resolve(output);
      expect((await listForeignObjects(api, stack)).join()).to.contain("can't be identified");
    });
  }

  it("checks a cloud without an enrolled host, and tolerates that oned is down", async () => {
    addNamespace();
    const [api, unenrolled] = [
      await connect(),
      { ...stack, listResources: () => Promise.resolve([]) },
    ];
    one.add("image", { NAME: "golden" });
    expect(await listForeignObjects(api, unenrolled)).to.deep.equal(["image golden"]);
    api.output = () => Promise.reject(new Error("there is no pod"));
    expect(await listForeignObjects(api, unenrolled)).to.deep.equal([]);
  });

  it("lists other pods and PVCs in the namespace as foreign", async () => {
    addNamespace();
    const frontEndPod = buildObject("Pod", "quick-0", buildLabels("quick"));
    const others = [buildObject("Pod", "shop-0"), buildObject("PersistentVolumeClaim", "orders")];
    cluster.objects.push(
      frontEndPod,
      buildObject("PersistentVolumeClaim", "data-quick-0"),
      ...others,
    );
    expect(await listForeignObjects(await connect(), stack)).to.deep.equal([
      "Pod shop-0",
      "PersistentVolumeClaim orders",
    ]);
  });

  it("keeps a preexisting namespace, and deletes only the cloud's PVCs", async () => {
    addNamespace({ team: "shop" });
    cluster.objects.push(
      buildObject("PersistentVolumeClaim", "data-quick-0", buildLabels("quick")),
      buildObject("PersistentVolumeClaim", "orders"),
    );
    one.add("vm", { NAME: "web" });
    const api = await connect();
    expect(await findManagedNamespace(api, stack)).to.equal(undefined);
    expect(await isNamespaceShared(api, stack)).to.equal(true);
    // OpenNebula is still checked for foreign VMs.
    expect(await listForeignObjects(api, stack)).to.deep.equal(["VM web"]);
    await removeVolumes(api, stack);
    expect(cluster.requests.filter((request) => request.startsWith("DELETE"))).to.deep.equal([
      "DELETE /api/v1/namespaces/quick/persistentvolumeclaims/data-quick-0",
    ]);
  });

  it("releases only the volumes that the component has retained for it", async () => {
    const annotations = { "opennebula-kubernetes/previous-reclaim-policy": "Delete" };
    for (const [name, owner, metadata] of [
      ["data", "quick", { annotations }],
      ["kept", "quick", {}],
      ["other", "shop", { annotations }],
    ] as const) {
      cluster.objects.push(
        {
          ...buildObject("PersistentVolumeClaim", name, buildLabels(owner)),
          spec: { volumeName: name },
        },
        { apiVersion: "v1", kind: "PersistentVolume", metadata: { name, ...metadata } },
      );
    }
    const [api, applied] = [await cluster.api(), [] as JsonObject[]];
    api.apply = (object) => Promise.resolve(void applied.push(object));
    await releaseVolumes(api, stack);
    expect(applied.map(({ metadata, spec }) => ({ metadata, spec }))).to.deep.equal([
      { metadata: { name: "data" }, spec: { persistentVolumeReclaimPolicy: "Delete" } },
    ]);
  });

  it("doesn't query a cloud whose namespace is terminating", async () => {
    const [metadata, status] = [{ name: "quick", uid: "7" }, { phase: "Terminating" }];
    cluster.objects.push({ ...namespace, metadata, status });
    const api = await cluster.api();
    api.output = () => Promise.reject(new Error("the pod is gone"));
    expect(await listForeignObjects(api, stack)).to.deep.equal([]);
    await removeVmAndHostFiles(api, stack);
    expect(await isNamespaceShared(api, stack)).to.equal(false);
  });

  it("updates a terminating namespace once its pods are gone, and tolerates that it is gone too", async () => {
    const metadata = { name: "quick", uid: "7" };
    cluster.objects.push(
      { ...namespace, metadata, status: { phase: "Terminating" } },
      buildObject("Pod", "quick-0"),
    );
    const api = await connect();
    const applied: JsonObject[] = [];
    api.apply = (object) => {
      applied.push(object);
      cluster.objects.pop();
      return Promise.reject(new ApiError(409, "uid mismatch"));
    };
    expect(await waitForNamespaceDeletion(api, stack, 0.1).catch(String)).to.contain(
      "still terminating",
    );
    expect(applied).to.deep.equal([]);
    cluster.objects.pop();
    await waitForNamespaceDeletion(api, stack);
    expect(applied[0]?.["metadata"]).to.include(metadata).and.have.property("annotations");
  });
});
