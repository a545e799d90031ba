import type { Writable } from "node:stream";
import { expect } from "chai";
import { Twin } from "../../../../../../cli/commands/twin/clone/clone";
import { stageAnnotation } from "../../../../../../cli/commands/twin/clone/manifests";
import { findCopies, removeCopies } from "../../../../../../cli/commands/twin/findClones";
import { attended, type User } from "../../../../../../cli/commands/twin/interrupt";
import type { JsonObject } from "../../../../../../cli/lib/util/json";
import { clusterForEach } from "../../../../../support/apiStub";
import { frontEndOf, objectOf, stackOf } from "../../../../../support/declaredStack";

const silent = (): void => undefined;
const failureOf = (work: Promise<unknown>): Promise<string> =>
  work.then(
    () => "none",
    (error: unknown) => String(error),
  );

describe("a copy of a front-end", () => {
  const stub = clusterForEach();
  const twinFor = async (user: User): Promise<Twin> =>
    new Twin(await stub.api(), user, "one", "one-twin-1");
  const waits = async (user: User): Promise<unknown> => (await twinFor(user)).ready("after");

  it("isn't waited for after somebody has deleted it", async () => {
    expect(await failureOf(attended(silent, waits))).to.contain("Somebody has deleted the copy");
  });

  it("isn't waited for after an interruption, however often npm repeats it", async () => {
    stub.objects.push(objectOf("Namespace", "one-twin-1"));
    const interrupted = attended(silent, (user) => {
      for (const _ of [1, 2]) process.emit("SIGHUP");
      return waits(user);
    });
    expect(await failureOf(interrupted)).to.contain("Interrupted; the copy is deleted.");
  });

  it("counts as ready only in the stage that was asked for", async () => {
    const podAt = (stage: string, status: string) =>
      objectOf("Pod", "one-0", {
        metadata: { namespace: "one-twin-1", annotations: { [stageAnnotation]: stage } },
        status: { conditions: [{ type: "Ready", status }] },
      });
    stub.objects.push(podAt("before", "True"));
    const ready = attended(silent, waits);
    stub.objects.splice(0, 1, podAt("after", "True"));
    expect(await ready).to.deep.equal(podAt("after", "True"));
  });
});

describe("a copy that goes back", () => {
  const stub = clusterForEach();

  it("gets the backup again, since it keeps none with the passwords of people", async () => {
    const metadata = { namespace: "one-twin-1", annotations: { [stageAnnotation]: "back" } };
    const initContainerStatuses = [{ name: "twin", state: { running: {} } }];
    const status = { initContainerStatuses, conditions: [{ type: "Ready", status: "True" }] };
    stub.objects.push(objectOf("Pod", "one-0", { metadata, status }));
    const api = Object.assign(await stub.api(), { run: () => Promise.resolve(0) });
    const backup = { time: "", version: "7.4.0", seconds: 1 };
    const sent: Writable[] = [];
    const source = {
      send: (to: Writable) => {
        sent.push(to);
        return Promise.resolve(backup);
      },
      close: () => Promise.resolve(),
    };
    await attended(silent, (user) =>
      new Twin(api, user, "one", "one-twin-1").change([], "back", source),
    );
    expect(sent).to.have.length(1);
  });
});

describe("copies that are left", () => {
  const stub = clusterForEach();
  const stack = stackOf(frontEndOf());
  const copyOf = (name: string, namespace: string) =>
    objectOf("Namespace", name, {
      metadata: { labels: { "opennebula-kubernetes/twin-of": namespace } },
    });

  it("are those of the stack, with the pods that read backups", async () => {
    const reader = { metadata: { labels: { "opennebula-kubernetes/reads-backup": "yes" } } };
    stub.objects.push(copyOf("one-twin-1", "one"), copyOf("two-twin-1", "two"));
    stub.objects.push(objectOf("Pod", "one-twin-2", reader), objectOf("Pod", "one-0"));
    const api = await stub.api();
    const found = await findCopies(api, stack);
    expect(found.map(({ kind, name }) => `${kind} ${name}`)).to.deep.equal([
      ...["Namespace one-twin-1", "Pod one-twin-2"],
    ]);
    expect(await removeCopies(api, stack)).to.equal(
      "Deleted: namespace one-twin-1, pod one-twin-2.\n",
    );
    expect(stub.requests.filter((one) => one.startsWith("DELETE"))).to.deep.equal([
      ...["DELETE /api/v1/namespaces/one-twin-1", "DELETE /api/v1/namespaces/one/pods/one-twin-2"],
    ]);
  });

  it("go with their volumes, though the storage class keeps those of deleted claims", async () => {
    const volumeOf = (name: string, annotations: JsonObject) => [
      objectOf("PersistentVolumeClaim", `data-${name}`, {
        metadata: { namespace: "one-twin-1", uid: name },
        spec: { volumeName: name },
      }),
      {
        ...{ apiVersion: "v1", kind: "PersistentVolume", metadata: { name, annotations } },
        spec: { persistentVolumeReclaimPolicy: "Retain", claimRef: { uid: name } },
      },
    ];
    const made = { "pv.kubernetes.io/provisioned-by": "csi" };
    stub.objects.push(copyOf("one-twin-1", "one"), ...volumeOf("pv-1", made));
    stub.objects.push(...volumeOf("by-hand", {}));
    expect(await removeCopies(await stub.api(), stack)).to.equal(
      "Deleted: namespace one-twin-1.\nThe volume by-hand stays, with a copy of the database: delete it.\n",
    );
    const changes = stub.requests.filter((one) => /^(PATCH|DELETE)/.test(one));
    expect(changes.map((one) => one.split("?")[0])).to.deep.equal([
      ...["PATCH /api/v1/persistentvolumes/pv-1", "DELETE /api/v1/namespaces/one-twin-1"],
    ]);
  });
});
