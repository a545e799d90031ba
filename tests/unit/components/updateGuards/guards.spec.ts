import { expect } from "chai";
import {
  type Observation,
  rejectLostVolume,
  rejectTerminatingClaims,
} from "../../../../components/updateGuards/lostVolumes";
import {
  rejectRecreation,
  rejectSecondOwner,
  rejectUnmigratedDatabase,
  rejectOutdatedState,
} from "../../../../components/updateGuards/runningFrontEnd";
import { GuardError, packageName } from "../../../../components/util";
import { buildFrontEndStatefulSet, buildKubeObject } from "../../../support/cli/desiredState";
import { useFakeApiServer } from "../../../support/kubernetes/fakeApiServer";
import { buildLiveFrontEnd, runGuard } from "../../../support/kubernetes/guardHarness";

/** Runs a guard. Returns "Code: message" if it throws a `GuardError`, or "" if it passes. */
async function getError(guard: () => unknown): Promise<string> {
  const { error } = await runGuard(async () => {
    try {
      await guard();
    } catch (cause) {
      throw cause instanceof GuardError ? new Error(`${cause.code}: ${cause.message}`) : cause;
    }
  });
  return error;
}

describe("guards that read the cluster", () => {
  const stub = useFakeApiServer();
  const frontEnd = buildLiveFrontEnd(stub);
  const running = (metadata = {}) => ({
    ...buildFrontEndStatefulSet(),
    metadata: {
      name: "one",
      namespace: "one",
      labels: { "app.kubernetes.io/managed-by": packageName },
      ...metadata,
    },
    status: { readyReplicas: 1 },
  });

  it("reject a new component for a front-end that exists, and advise aliases or adoption", async () => {
    const check = () => getError(() => rejectSecondOwner(frontEnd));
    expect(await check()).to.equal("");
    stub.objects[0] = running();
    expect(await check()).to.match(/^FrontEndAlreadyExists: .*`aliases`.*adopts the front-end/);
    stub.objects[0] = running({ deletionTimestamp: "2026-01-01T00:00:00Z" });
    expect(await check()).to.equal("");
  });

  it("reject recreating the objects of a running front-end", async () => {
    const service = buildKubeObject("Service", "one-headless");
    const check = (inputs = service) => getError(() => rejectRecreation(frontEnd, inputs));
    stub.objects.push(running());
    expect(await check()).to.equal("");
    stub.objects.push(service, buildKubeObject("Service", "one"));
    expect(await check()).to.match(/^FrontEndRecreated: .*clusterIdentifier/);
    expect(await check(buildKubeObject("Service", "one"))).to.equal("");
  });

  it("reject a state that doesn't know the credentials of the pods", async () => {
    const using = (secretName: string) =>
      buildFrontEndStatefulSet({ volumes: [{ name: "credentials", secret: { secretName } }] });
    const check = (recorded: string, next: string) =>
      getError(() =>
        rejectOutdatedState(frontEnd, { oldInputs: using(recorded), newInputs: using(next) }),
      );
    stub.objects.push(using("live"));
    expect(await check("old", "old")).to.match(/^StateOutdated: .*front-end one/);
    expect(await check("live", "next")).to.equal("");
    expect(await check("old", "live")).to.equal("");
  });

  it("reject leaving the data of a running front-end in SQLite", async () => {
    const withEnv = (replicas: number, ...names: string[]) => {
      const env = ["BACKEND", "MIGRATE_FROM"].map((name) => ({
        name: `OPENNEBULA_DB_${name}`,
        value: names.includes(name) ? "set" : "",
      }));
      return {
        spec: { replicas, template: { spec: { initContainers: [{ name: "prepare", env }] } } },
      };
    };
    const check = (replicas: number, ...names: string[]) =>
      getError(() =>
        rejectUnmigratedDatabase(frontEnd, {
          oldInputs: withEnv(1),
          newInputs: withEnv(replicas, ...names),
        }),
      );
    expect(await check(1, "BACKEND")).to.equal("");
    stub.objects.push(running());
    expect(await check(1, "BACKEND")).to.match(/^DatabaseNotMigrated: .*migrateFrom/);
    expect(await check(3, "BACKEND", "MIGRATE_FROM")).to.match(/^DatabaseNotMigrated: /);
    expect(await check(1, "BACKEND", "MIGRATE_FROM")).to.equal("");
    expect(await check(1)).to.equal("");
  });

  describe("for the data volume", () => {
    const same = {
      name: "data-one-0",
      uid: "old",
      volumeName: "pv-old",
      isMissing: false,
      isPlanned: false,
    };
    const missing = { ...same, uid: undefined, volumeName: undefined, isMissing: true };
    const replaced = { ...same, uid: "new", volumeName: "pv-new" };
    const second = { ...same, name: "data-one-1", uid: "second" };
    const observe = (changes: Partial<Observation>): Observation => ({
      namespace: "one",
      data: [same],
      terminating: [],
      clusterId: "home",
      restore: undefined,
      ...changes,
    });
    const check = (changes: Partial<Observation>, recorded = {}, hasStarted = true) =>
      getError(() =>
        rejectLostVolume(frontEnd, observe(changes), {
          name: "one-volume-record",
          oldInputs: { claims: { "one/data-one-0": "old" }, clusterId: "home", ...recorded },
          oldOutputs: { hasStarted, volumes: { old: "pv-old" } },
        }),
      );
    const volume = (claimRef = {}) => ({
      apiVersion: "v1",
      kind: "PersistentVolume",
      metadata: { name: "pv-old" },
      spec: {
        claimRef: {
          name: "data-one-0",
          namespace: "one",
          ...claimRef,
        },
      },
    });

    it("reject a missing or replaced PVC, and list the remedies", async () => {
      expect(await check({ data: [missing] }))
        .to.match(/^DataVolumeLost: .*is missing/)
        .and.contain("set `restore`")
        .and.contain("--replace '**::one-volume-record'");
      expect(await check({ data: [replaced] })).to.match(/^DataVolumeLost: .*was replaced/);
      expect(await check({ data: [missing], clusterId: "other" })).to.match(/^WrongCluster: /);
    });

    it("accept the same PVC, an unknown one, another namespace, and a front-end that never started", async () => {
      expect(await check({})).to.equal("");
      expect(await check({ data: [{ ...missing, isMissing: false }] })).to.equal("");
      expect(await check({ data: [missing], namespace: "two" })).to.equal("");
      expect(await check({ data: [missing] }, {}, false)).to.equal("");
    });

    it("accept a restore, unless it is an old one in another cluster", async () => {
      const restoring = { data: [missing], restore: "latest" };
      expect(await check(restoring, { restore: "latest" })).to.equal("");
      expect(await check({ ...restoring, clusterId: "other" })).to.equal("");
      expect(await check({ ...restoring, clusterId: "other" }, { restore: "latest" })).to.match(
        /^WrongCluster: /,
      );
    });

    it("accept an old restore only if the volume is known to be gone", async () => {
      const restoring = { data: [missing], restore: "latest" };
      stub.objects[0] = volume({ uid: "old" });
      expect(await check(restoring)).to.equal("");
      expect(await check(restoring, { restore: "latest" }))
        .to.contain("kubectl patch pv pv-old")
        .and.contain("`restore` is still set");
      stub.rejects = () => ({ code: 403, message: "forbidden" });
      expect(await check(restoring, { restore: "latest" })).to.match(/^DataVolumeLost: /);
    });

    it("reject a pending PVC that is larger than the reattached volume", async () => {
      const reserved = volume();
      stub.objects[0] = { ...reserved, spec: { ...reserved.spec, capacity: { storage: "20Gi" } } };
      const checkSize = (storage: string) => {
        const metadata = { name: "data-one-0", namespace: "one" };
        const object = { metadata, spec: { resources: { requests: { storage } } } };
        return check({ data: [{ ...replaced, volumeName: undefined, object }] });
      };
      expect(await checkSize("50Gi")).to.match(
        /^ReattachedVolumeMismatch: .*delete pvc data-one-0/,
      );
      expect(await checkSize("20Gi")).to.equal("");
    });

    it("name the record by its URN if the front-end has a parent", async () => {
      const urn = "urn:pulumi:dev::p::a:b:Site$o:index:OpenNebula$o:guards:VolumeRecord::record";
      const oldInputs = { claims: { "one/data-one-0": "old" } };
      const inputs = { urn, oldInputs, oldOutputs: { hasStarted: true } };
      const guard = () => rejectLostVolume(frontEnd, observe({ data: [missing] }), inputs);
      expect(await getError(guard)).to.contain(`--replace '${urn}'`);
    });

    it("explain how to reattach a released volume, and accept it afterwards", async () => {
      stub.objects[0] = volume({ uid: "old" });
      expect(await check({ data: [missing] })).to.contain("kubectl patch pv pv-old");
      stub.objects[0] = volume();
      expect(await check({ data: [missing] })).to.equal("");
      expect(await check({ data: [{ ...replaced, volumeName: "pv-old" }] })).to.equal("");
      expect(await check({ data: [replaced] })).to.contain("delete pvc data-one-0");
    });

    it("also explain how to reattach the backup volume", async () => {
      const claimRef = { name: "one-backup", namespace: "one", uid: "backup" };
      const spec = { claimRef, persistentVolumeReclaimPolicy: "Retain" };
      stub.objects.push(volume({ uid: "old" }), {
        ...volume(),
        metadata: { name: "pv-backup" },
        spec,
      });
      expect(await check({ data: [missing] })).to.contain("kubectl patch pv pv-backup");
    });

    it("accept replicas that have kept one volume or have kept running", async () => {
      const claims = { "one/data-one-0": "old", "one/data-one-1": "second" };
      const bothReplaced = { data: [replaced, { ...second, uid: "third" }] };
      expect(await check({ data: [replaced, second] }, { claims })).to.equal("");
      expect(await check(bothReplaced, { claims })).to.match(/^DataVolumeLost: .*was replaced/);
      stub.objects.push(running());
      expect(await check(bothReplaced, { claims })).to.equal("");
    });

    it("reject a terminating PVC, unless another replica has the data", async () => {
      const terminating = { ...same, isTerminating: true };
      const checkWith = (...others: (typeof same)[]) =>
        getError(() => {
          rejectTerminatingClaims(
            frontEnd,
            observe({ data: [terminating, ...others], terminating: [terminating] }),
          );
        });
      expect(await checkWith()).to.match(/^ClaimTerminating: PVC data-one-0 /);
      expect(await checkWith(second)).to.equal("");
    });
  });
});
