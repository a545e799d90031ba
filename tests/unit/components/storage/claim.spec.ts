import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { retainVolumes } from "../../../../components/storage";
import { checkExpansion, checkNewClaim } from "../../../../components/storage/claim";
import { buildFrontEndStatefulSet, buildKubeObject } from "../../../support/cli/desiredState";
import { useFakeApiServer } from "../../../support/kubernetes/fakeApiServer";
import { buildLiveFrontEnd, runGuard } from "../../../support/kubernetes/guardHarness";

const buildClaim = (storage = "20Gi", spec = {}) => ({
  ...buildKubeObject("PersistentVolumeClaim", "data-one-0"),
  spec: { storageClassName: "fast", resources: { requests: { storage } }, ...spec },
});
const buildStorageClass = (name: string, fields = {}) => ({
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: { name },
  ...fields,
});
const buildVolume = (spec: object, annotations = {}) => ({
  apiVersion: "v1",
  kind: "PersistentVolume",
  metadata: {
    name: "pv-1",
    annotations,
  },
  spec: { ...spec },
});

describe("checks of a PVC against the cluster", () => {
  const stub = useFakeApiServer();
  const frontEnd = buildLiveFrontEnd(stub);
  const passed = { error: "", warnings: [] };

  it("reject an expansion that the StorageClass doesn't allow, and warn in the preview", async () => {
    const expand = (size: string, preview = false) =>
      runGuard(() => checkExpansion(frontEnd, buildClaim(size)), { preview });
    stub.objects.push(buildClaim(), buildStorageClass("fast"));
    const { error } = await expand("40Gi");
    expect(error).to.contain("can't be expanded from 20Gi to 40Gi");
    expect(await expand("40Gi", true)).to.deep.equal({ error: "", warnings: [error] });
    expect(await expand("20480Mi")).to.deep.equal(passed);
    stub.objects[1] = buildStorageClass("fast", { allowVolumeExpansion: true });
    expect(await expand("40Gi")).to.deep.equal(passed);
  });

  const create = (preview = false) =>
    runGuard(() => checkNewClaim(frontEnd, buildClaim(), 0), { preview });

  it("reject a missing StorageClass only in an update that would stop a running front-end", async () => {
    stub.objects.push(buildStorageClass("standard"));
    const { error, warnings } = await create();
    expect(error).to.equal("");
    expect(warnings.join()).to.contain("no StorageClass fast (available: standard)");
    stub.objects.push(buildFrontEndStatefulSet());
    expect(await create(true)).to.deep.equal({ error: "", warnings });
    expect(await create()).to.deep.equal({ error: warnings[0], warnings: [] });
  });

  it("accept an existing class, static volume or PVC", async () => {
    for (const object of [
      buildStorageClass("fast"),
      buildVolume({ storageClassName: "fast" }),
      buildClaim(),
    ]) {
      stub.objects.splice(0, 2, buildFrontEndStatefulSet(), object);
      expect(await create()).to.deep.equal(passed);
    }
  });

  it("reject a PVC that can't bind to its reattached volume", async () => {
    const claimRef = { name: "data-one-0", namespace: "one" };
    const accessModes = ["ReadWriteOnce"];
    const volume = { storageClassName: "fast", capacity: { storage: "20Gi" }, accessModes };
    stub.objects.push(buildVolume({ ...volume, claimRef }));
    const check = async (size: string, mode = "ReadWriteOnce") => {
      const claim = buildClaim(size, { accessModes: [mode] });
      return (await runGuard(() => checkNewClaim(frontEnd, claim), { preview: true })).error;
    };
    expect(await check("50Gi")).to.contain("pv-1, which has 20Gi instead of 50Gi");
    expect(await check("20Gi", "ReadWriteMany")).to.contain("`accessMode` to ReadWriteOnce");
    expect([await check("20480Mi"), await check("1Gi")]).to.deep.equal(["", ""]);
    stub.objects[0] = buildVolume({ ...volume, claimRef: { ...claimRef, uid: "released" } });
    expect(await check("50Gi")).to.equal("");
  });

  it("warn if a retained volume has the data of a previous PVC", async () => {
    const claimRef = { name: "data-one-0", namespace: "one", uid: "old" };
    stub.objects.push(
      buildStorageClass("fast"),
      buildVolume({ claimRef, persistentVolumeReclaimPolicy: "Retain" }),
    );
    expect((await create()).warnings.join()).to.contain("kubectl patch pv pv-1");
  });
});

describe("the reclaim policy of a volume", () => {
  const stub = useFakeApiServer();
  const annotation = "opennebula-kubernetes/previous-reclaim-policy";
  const bound = buildClaim("20Gi", { volumeName: "pv-1" });
  const apply = async (retain: boolean, preview = false, consumer?: object) => {
    const name = pulumi.output("data-one-0");
    const scope = {
      ...buildLiveFrontEnd(stub),
      opts: {},
      claims: [{ name, uid: name, id: name, retain, consumer, remedy: consumer && "Opt out." }],
    };
    const result = await runGuard(() => retainVolumes(scope), { preview });
    const patches = stub.bodies.filter((_, index) => stub.requests[index]?.startsWith("PATCH"));
    return { ...result, patches: patches.map((body): unknown => JSON.parse(body)) };
  };
  const patchTo = (policy: string, previous: string | null) => ({
    metadata: { annotations: { [annotation]: previous } },
    spec: { persistentVolumeReclaimPolicy: policy },
  });

  it("becomes Retain in an update, but not in a preview", async () => {
    stub.objects.push(bound, buildVolume({ persistentVolumeReclaimPolicy: "Delete" }));
    expect(await apply(true, true)).to.deep.equal({ error: "", warnings: [], patches: [] });
    expect((await apply(true)).patches).to.deep.equal([patchTo("Retain", "Delete")]);
  });

  it("is reverted with `retain: false` only if the component had changed it", async () => {
    const spec = { persistentVolumeReclaimPolicy: "Retain" };
    stub.objects.push(bound, buildVolume(spec));
    expect((await apply(false)).patches).to.deep.equal([]);
    stub.objects[1] = buildVolume(spec, { [annotation]: "Delete" });
    expect((await apply(false)).patches).to.deep.equal([patchTo("Delete", null)]);
  });

  it("causes a warning in the preview if the user may not set it and the class doesn't", async () => {
    stub.denies = () => true;
    expect((await apply(true, true)).warnings.join()).to.contain("`reclaimPolicy: Retain`");
    stub.objects.push(bound, buildStorageClass("fast", { reclaimPolicy: "Retain" }));
    expect((await apply(true, true)).warnings).to.deep.equal([]);
  });

  it("causes a warning if the guards' cluster doesn't have the PVC that the provider created", async () => {
    expect((await apply(true)).warnings.join()).to.contain("has no such PVC");
  });

  it("causes a warning if the patch fails or the PVC is still unbound", async () => {
    stub.objects.push(buildClaim());
    expect((await apply(true)).warnings.join()).to.contain("has no volume yet");
    stub.objects[0] = bound;
    stub.rejects = (request) =>
      request.startsWith("PATCH") ? { code: 400, message: "denied" } : undefined;
    expect((await apply(true)).warnings.join()).to.contain(
      "failed (denied). Run: kubectl patch pv",
    );
  });

  describe("of a PVC that waits for its first consumer", () => {
    const consumer = { kind: "Job", metadata: { generateName: pulumi.secret("bind-") } };
    const listJobs = () => stub.objects.filter(({ kind }) => kind === "Job");

    beforeEach(() => {
      stub.objects.push(buildClaim(), buildVolume({ persistentVolumeReclaimPolicy: "Delete" }));
      stub.onCreate = (job) => {
        stub.objects[0] = bound;
        return job;
      };
    });

    it("becomes Retain in the same update, after a Job that runs only once", async () => {
      const patches = [patchTo("Retain", "Delete")];
      expect(await apply(true, false, consumer)).to.deep.equal({
        error: "",
        warnings: [],
        patches,
      });
      await apply(true, false, consumer);
      expect(listJobs()).to.deep.equal([{ kind: "Job", metadata: { generateName: "bind-" } }]);
    });

    it("is left unchanged in a preview, which starts no Job", async () => {
      expect((await apply(true, true, consumer)).warnings).to.deep.equal([]);
      expect(listJobs()).to.deep.equal([]);
    });

    it("causes a warning at once if the cluster rejects the Job", async () => {
      stub.rejects = (request) =>
        request.endsWith("/jobs") ? { code: 403, message: "denied" } : undefined;
      expect((await apply(true, false, consumer)).warnings.join()).to.contain("has no volume yet");
    });
  });
});
