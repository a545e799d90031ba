import { expect } from "chai";
import { DeployedCloud } from "../../../support/engine/deployedCloud";
import { type Program, pythonCommands, type Route } from "../../../support/engine/routes";
import { compileCommit, previousRelease } from "../../../support/image/release";
import { buildImageOfCommit } from "../../../support/image/testImage";
import { ControlPlane, controlPlaneCommands } from "../../../support/kubernetes/controlPlane";
import { deleteNamespace, watchUntil, kubectl } from "../../../support/kubernetes/kubectl";
import { useTools } from "../../../support/mocha/tools";

const up = ["up", "--yes"];
const upWithoutPreview = [...up, "--skip-preview"];
const upWithRefresh = [...up, "--refresh"];
const destroy = ["destroy", "--yes", "--skip-preview"];
const reclaimPolicy = "{..persistentVolumeReclaimPolicy}";

/** A command that must fail and leave the front-end as it is. */
interface Rejection {
  readonly change?: Partial<Program>;
  readonly command: readonly string[];
  readonly message: RegExp;
}

const isProtected = /is protected|marked for protection/;
const keepsFrontEnd = new RegExp(`${isProtected.source}|doesn't delete a running front-end`);

const rejections: Readonly<Record<string, Rejection>> = {
  "a downgrade": {
    change: { args: { version: "7.0.0" } },
    command: up,
    message: /is older than the/,
  },
  "another access mode": {
    change: { args: { storage: { size: "2Gi", accessMode: "ReadWriteMany" } } },
    command: upWithoutPreview,
    message: /storage.accessMode: can't be changed/,
  },
  "a move to another parent without an alias": {
    change: { isMoved: true },
    command: up,
    message: /alias/,
  },
  "removing the protected component": {
    change: { name: undefined },
    command: upWithoutPreview,
    message: keepsFrontEnd,
  },
  "renaming the protected component": {
    change: { name: "renamed" },
    command: up,
    message: keepsFrontEnd,
  },
  "destroying the protected component": { command: destroy, message: isProtected },
};

/**
 * Defines the scenarios of a route. They share one deployment, which is replaced after a failure, so `-g` can select
 * any. Every route runs the rejections. A slow recovery runs through each route that has its own code for it.
 */
export function describeDataLoss(route: Route): void {
  describe(`destructive scenarios through ${route}`, function () {
    this.timeout(3_600_000);
    const cloud = new DeployedCloud(route);
    if (route === "python") useTools(...pythonCommands);

    afterEach(async function () {
      if (this.currentTest?.isFailed() === true) await cloud.remove();
    });

    after(() => cloud.remove());

    if (route !== "wrapper") describeReleaseUpdate(cloud);

    describe("on a running front-end", () => {
      beforeEach(async () => {
        if (cloud.name === "") await cloud.deploy();
        cloud.declare();
      });

      describeUpdates(cloud);
      describeOtherCluster(cloud, route);
      describeDeletedClaim(cloud, route);
      describeDeletedNamespace(cloud, route);
    });
  });
}

function describeReleaseUpdate(cloud: DeployedCloud): void {
  it("replaces only Jobs and pods in an update from the previous release", async () => {
    const { reference: image } = await buildImageOfCommit();
    await cloud.deploy({ checkout: await compileCommit(previousRelease), image });
    const objects = await cloud.listObjects();
    cloud.declare();
    const output = await cloud.succeed(up);
    expect(await cloud.listObjects(), output).to.include.members(objects);
    await cloud.expectData();
    // The provider sometimes records a Service as it was before its update.
    await cloud.succeed(["refresh", "--yes", "--skip-preview"]);
    await cloud.succeed(["preview", "--expect-no-changes"]);
  });
}

function describeUpdates(cloud: DeployedCloud): void {
  it("retains the volumes before the first backup", async () => {
    const volumes = await cloud.listVolumes();
    expect(await cloud.read(reclaimPolicy, "pv", ...volumes)).to.equal("Retain Retain");
  });

  for (const [scenario, { change, command, message }] of Object.entries(rejections)) {
    it(`rejects ${scenario}`, async () => {
      const objects = await cloud.listObjects();
      cloud.declare(change);
      await cloud.expectRejection(command, message);
      expect(await cloud.listObjects()).to.deep.equal(objects);
      await cloud.expectData();
    });
  }

  it("allows an update of the protected component", async () => {
    const hostname = "one.example.net";
    cloud.setArgs({ hostname });
    await cloud.succeed(upWithoutPreview);
    expect(await cloud.read("{.spec}", "pod", `${cloud.name}-0`)).to.contain(hostname);
    await cloud.expectData();
  });
}

function describeOtherCluster(cloud: DeployedCloud, route: Route): void {
  describe("in another cluster", () => {
    useTools(...controlPlaneCommands);
    const other = new ControlPlane();
    const variables = { KUBECONFIG: other.kubeconfigFile };
    const isOtherCluster = /deployed to another cluster/;
    before(() => other.start(["namespace"]));
    after(() => other.stop());

    it("rejects starting a second cloud", async () => {
      await cloud.expectRejection(upWithRefresh, isOtherCluster, variables);
      const { items } = await other.get<{ items: unknown[] }>("/apis/apps/v1/statefulsets");
      expect(items).to.deep.equal([]);
    });

    it("rejects destroying the protected component", async () => {
      // Even a rejected `destroy` may remove a default provider that no resource uses.
      const listResources = async () =>
        (await cloud.stack.exportState())
          .map((resource) => ("urn" in resource ? String(resource.urn) : ""))
          .filter((urn) => !urn.includes("::pulumi:providers:"));
      const resources = await listResources();
      const message = route === "wrapper" ? isOtherCluster : isProtected;
      await cloud.expectRejection(destroy, message, variables);
      expect(await listResources()).to.have.members(resources);
    });

    // A delete hook would make every `destroy` without `--run-program` fail, so only the wrapper can reject this.
    it("keeps the data when `destroy` runs without `protect`", async () => {
      const { stack } = cloud;
      const [state, objects] = [await stack.exportState(), await cloud.listObjects()];
      await stack.importState(state.map((resource) => ({ ...resource, protect: false })));
      try {
        if (route === "wrapper") {
          await cloud.expectRejection(destroy, isOtherCluster, variables);
        } else {
          await cloud.succeed(destroy, variables);
          expect(await stack.exportState()).to.deep.equal([]);
          await cloud.expectRejection(up, /already exists/);
        }
        expect(await cloud.listObjects()).to.deep.equal(objects);
        await cloud.expectData();
      } finally {
        await stack.importState(state);
      }
    });
  });
}

function describeDeletedClaim(cloud: DeployedCloud, route: Route): void {
  describe("with a deleted data PVC", () => {
    beforeEach(() => cloud.kubectl("delete", "pvc", cloud.dataClaim, "--wait=false"));

    it("rejects an update while the PVC is terminating, and recovers as advised", async () => {
      const advice = await cloud.expectRejection(up, /is terminating/);
      await cloud.expectData();
      await recover(cloud, advice);
    });

    if (route === "typescript") {
      it("starts no empty cloud on the new volume, and recovers as advised", async () => {
        await cloud.kubectl("delete", "pod", `${cloud.name}-0`);
        const refuses = (line: string) => line.includes("the data volume is empty");
        const messages = "{.status..terminated.message}";
        await watchUntil("oned refuses to start", refuses, 900, messages, "-n", cloud.name, "pods");
        await recover(cloud, await cloud.expectRejection(up, /was replaced/));
      });
    }
  });
}

function describeDeletedNamespace(cloud: DeployedCloud, route: Route): void {
  const findNamespace = () => kubectl(["get", "namespace", cloud.name, "--ignore-not-found"]);

  describe("with a deleted namespace", () => {
    if (route !== "wrapper") {
      it("rejects starting an empty cloud, and recovers as advised", async () => {
        const [volumes, passwords] = [await cloud.listVolumes(), await cloud.readBackupPasswords()];
        await deleteNamespace(cloud.name);
        const advice = await cloud.expectRejection(upWithRefresh, /empty cloud/);
        expect(await findNamespace()).to.equal("");
        await recover(cloud, advice);
        expect(await cloud.listVolumes()).to.deep.equal(volumes);
        expect(await cloud.readBackupPasswords()).to.equal(passwords);
      });
    }

    if (route === "typescript") {
      it("keeps data and backups when `destroy` deletes the program's Namespace", async () => {
        cloud.declare({ protect: false });
        await cloud.succeed(upWithoutPreview);
        await cloud.backUp();
        const [volumes, passwords] = [await cloud.listVolumes(), await cloud.readBackupPasswords()];
        await cloud.succeed(destroy);
        expect(await findNamespace()).to.equal("");

        cloud.declare();
        await cloud.followAdvice(await cloud.succeed(["preview"]));
        await cloud.succeed(upWithoutPreview);
        await cloud.expectData();
        expect(await cloud.listVolumes()).to.deep.equal(volumes);
        // The new stack has another password, and opens the repository with the one from the data volume.
        expect(await cloud.readBackupPasswords()).not.to.equal(passwords);
        expect(await cloud.backUp()).to.contain("adding the new password to the repository");
      });
    }

    if (route !== "python") {
      it("starts a new cloud on request, and lets `retain: false` delete only its volume", async () => {
        const released = await cloud.listVolumes();
        await deleteNamespace(cloud.name);
        const accept =
          route === "wrapper" ? ["--new-cloud"] : ["--replace", `**::${cloud.name}-volume-record`];
        await cloud.succeed([...upWithRefresh, ...accept]);
        expect(await cloud.exec("ls", "/var/lib/one")).not.to.contain("canary");
        const volumes = [...(await cloud.listVolumes()), ...released];
        const readPolicies = () => cloud.read(reclaimPolicy, "pv", ...volumes);
        expect(await readPolicies()).to.equal("Retain Retain Retain Retain");
        cloud.declare({ args: { storage: { size: "2Gi", retain: false } } });
        await cloud.succeed(upWithoutPreview);
        expect(await readPolicies()).to.equal("Delete Retain Retain Retain");
      });
    }
  });
}

/** Runs the commands of a rejection's advice, and asserts that the front-end is back with its data. */
async function recover(cloud: DeployedCloud, advice: string): Promise<void> {
  await cloud.followAdvice(advice);
  await cloud.succeed(upWithRefresh);
  await cloud.kubectl("rollout", "status", `statefulset/${cloud.name}`);
  await cloud.expectData();
}
