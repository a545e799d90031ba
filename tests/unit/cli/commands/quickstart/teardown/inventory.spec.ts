import { expect } from "chai";
import {
  emptyCloud,
  isShared,
  othersIn,
  ownNamespace,
  releaseVolumes,
  removeVolumes,
} from "../../../../../../cli/commands/quickstart/teardown/inventory";
import type { Api } from "../../../../../../cli/lib/kubernetes/client";
import type { JsonObject } from "../../../../../../cli/lib/util/json";
import { clusterForEach } from "../../../../../support/apiStub";
import { outputOf } from "../../../../../support/command";
import { FakeOneCommands, readText } from "../../../../../support/fakeOneCommands";
import { Scratch, temporaryFolder } from "../../../../../support/scratch";

const labelsOf = (name: string): JsonObject => ({
  "app.kubernetes.io/managed-by": "opennebula-kubernetes",
  "app.kubernetes.io/instance": name,
});

const objectIn = (kind: string, name: string, labels: JsonObject = {}): JsonObject => ({
  ...{ apiVersion: "v1", kind },
  metadata: { name, namespace: "quick", labels },
});

describe("a cloud that quickstart deletes", () => {
  const cluster = clusterForEach();
  const namespace = { apiVersion: "v1", kind: "Namespace" };
  const resources: readonly JsonObject[] = [
    { type: "kubernetes:batch/v1:Job", urn: "urn:pulumi:quick::quick-hypervisors" },
    // The program only reads it.
    { type: "kubernetes:core/v1:Namespace", external: true, outputs: { metadata: { uid: "7" } } },
  ];
  const made = {
    ...{ name: "quick", namespace: "quick", hypervisor: "box" },
    resources: () => Promise.resolve([...resources]),
  };
  let one: FakeOneCommands;
  beforeEach(() => {
    one = new FakeOneCommands();
    one.add("host", { NAME: "box" });
    one.export("Alpine Linux 3.24", "alpine");
    one.instantiate("alpine", "first");
  });
  const connect = async (): Promise<Api> => {
    const api = await cluster.api();
    api.output = (...args) => one.output(...args);
    return api;
  };
  const isMade = (labels = labelsOf("quick")): void => {
    cluster.objects.push({ ...namespace, metadata: { name: "quick", uid: "7", labels } });
  };

  it("has nothing of others after quickstart, and is emptied by ID", async () => {
    isMade();
    expect(await othersIn(await connect(), made)).to.deep.equal([]);
    const [vm, host] = [readText(one.all("vm")[0], "ID"), readText(one.all("host")[0], "ID")];
    await emptyCloud(await connect(), made);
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
    it(`is not emptied if somebody has added the ${expected}`, async () => {
      isMade();
      one.add(kind, fields);
      expect(await othersIn(await connect(), made)).to.deep.equal([expected]);
      expect(await emptyCloud(await connect(), made).catch(String)).to.contain(
        "nothing was deleted",
      );
      expect(one.changes).to.deep.equal([]);
    });
  }

  it("doesn't mistake another user's VM for the first VM", async () => {
    isMade();
    Object.assign(one.all("vm")[0] ?? {}, { UID: "5" });
    expect(await othersIn(await connect(), made)).to.deep.equal(["VM first"]);
  });

  for (const failing of ["onevm", "onehost", "oneimage"]) {
    it(`is not deleted if ${failing} gets no answer from oned`, async () => {
      isMade();
      const scratch = new Scratch(temporaryFolder());
      const script = 'echo "Failed to open TCP connection to localhost:2633" >&2; exit 255';
      const refusing = scratch.write(failing, `#!/bin/sh\n${script}\n`, 0o755);
      const api = await cluster.api();
      api.output = (pod, container, words) =>
        words[0] === failing ? outputOf(refusing, []) : one.output(pod, container, words);
      expect(await othersIn(api, made).catch(String)).to.match(
        /localhost:2633.*nothing was deleted/s,
      );
      expect(await emptyCloud(api, made).catch(String)).to.contain("localhost:2633");
      expect(one.changes).to.deep.equal([]);
    });
  }

  for (const output of ["", "shop-db\n", "<VM_POOL><VM><NAME>first</NAME></VM>"]) {
    it(`is not deleted if OpenNebula prints ${JSON.stringify(output)}`, async () => {
      isMade();
      const api = await cluster.api();
      api.output = () => Promise.resolve(output);
      expect((await othersIn(api, made)).join()).to.contain("can't be identified");
    });
  }

  it("is checked even if the state has no enrollment, but then oned may be down", async () => {
    isMade();
    const [api, unenrolled] = [await connect(), { ...made, resources: () => Promise.resolve([]) }];
    one.add("image", { NAME: "golden" });
    expect(await othersIn(api, unenrolled)).to.deep.equal(["image golden"]);
    api.output = () => Promise.reject(new Error("there is no pod"));
    expect(await othersIn(api, unenrolled)).to.deep.equal([]);
  });

  it("has pods and volumes of others, if these are in its namespace", async () => {
    isMade();
    const own = objectIn("Pod", "quick-0", labelsOf("quick"));
    const others = [objectIn("Pod", "shop-0"), objectIn("PersistentVolumeClaim", "orders")];
    cluster.objects.push(own, objectIn("PersistentVolumeClaim", "data-quick-0"), ...others);
    expect(await othersIn(await connect(), made)).to.deep.equal([
      "Pod shop-0",
      "PersistentVolumeClaim orders",
    ]);
  });

  it("leaves a namespace that others had before, and takes only its own volumes out of it", async () => {
    isMade({ team: "shop" });
    cluster.objects.push(
      objectIn("PersistentVolumeClaim", "data-quick-0", labelsOf("quick")),
      objectIn("PersistentVolumeClaim", "orders"),
    );
    one.add("vm", { NAME: "web" });
    const api = await connect();
    expect(await ownNamespace(api, made)).to.equal(undefined);
    expect(await isShared(api, made)).to.equal(true);
    // Its machines are asked for all the same.
    expect(await othersIn(api, made)).to.deep.equal(["VM web"]);
    await removeVolumes(api, made);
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
        { ...objectIn("PersistentVolumeClaim", name, labelsOf(owner)), spec: { volumeName: name } },
        { apiVersion: "v1", kind: "PersistentVolume", metadata: { name, ...metadata } },
      );
    }
    const [api, applied] = [await cluster.api(), [] as JsonObject[]];
    api.apply = (object) => Promise.resolve(void applied.push(object));
    await releaseVolumes(api, made);
    expect(applied.map(({ metadata, spec }) => ({ metadata, spec }))).to.deep.equal([
      { metadata: { name: "data" }, spec: { persistentVolumeReclaimPolicy: "Delete" } },
    ]);
  });

  it("is asked for nothing once its namespace is being deleted", async () => {
    const [metadata, status] = [{ name: "quick", uid: "7" }, { phase: "Terminating" }];
    cluster.objects.push({ ...namespace, metadata, status });
    const api = await cluster.api();
    api.output = () => Promise.reject(new Error("the pod is gone"));
    expect(await othersIn(api, made)).to.deep.equal([]);
    await emptyCloud(api, made);
    expect(await isShared(api, made)).to.equal(false);
  });
});
