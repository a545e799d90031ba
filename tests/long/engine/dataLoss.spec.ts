import { expect } from "chai";
import { type Program, type Route, RoutedStack } from "../../support/engine/routes";
import { getTestImage } from "../../support/image/testImage";
import { ControlPlane, controlPlaneCommands } from "../../support/kubernetes/controlPlane";
import {
  watchUntil,
  kubectl,
  readJsonPath,
  removeNamespace,
} from "../../support/kubernetes/kubectl";
import { skipBecause, skipWithout } from "../../support/mocha/skip";
import { projectRoot } from "../../support/projectFiles";
import { findExecutableOnPath } from "../../support/util/findExecutable";
import { runForOutput } from "../../support/util/runCommand";

const name = "data-loss-test";
const claim = `data-${name}-0`;
const routes: readonly Route[] = ["wrapper", "typescript", "python"];
/** A compiled checkout of the previous release, with which the front-end is deployed first. */
const previousRelease = process.env["OPENNEBULA_TEST_PREVIOUS_RELEASE"];
const up = ["up", "--yes"];
const destroy = ["destroy", "--yes", "--skip-preview"];
const inNamespace = (...args: string[]) => kubectl(["-n", name, ...args]);
const inPod = (...command: string[]) =>
  inNamespace("exec", `${name}-0`, "-c", "sshd", "--", ...command);

/** A command that must fail and leave the front-end as it is. */
interface Rejection {
  readonly change?: Partial<Program>;
  readonly args?: object;
  readonly command: readonly string[];
  readonly message: RegExp;
}

const rejections: Readonly<Record<string, Rejection>> = {
  "a downgrade": { args: { version: "7.0.0" }, command: up, message: /is older than the/ },
  "another access mode": {
    args: { storage: { size: "2Gi", accessMode: "ReadWriteMany" } },
    command: [...up, "--skip-preview"],
    message: /storage.accessMode: can't be changed/,
  },
  "a move to another parent without an alias": {
    change: { isMoved: true },
    command: up,
    message: /alias/,
  },
  "removing the protected component": {
    change: { name: undefined },
    command: [...up, "--skip-preview"],
    message: /protect|doesn't delete a running front-end/,
  },
  "renaming the protected component": {
    change: { name: `${name}-2` },
    command: up,
    message: /protect|doesn't delete a running front-end/,
  },
  "destroying the protected component": {
    command: destroy,
    message: /protect/,
  },
};

// All tests share one deployment, and each leaves it running with its data.
describe("destructive scenarios with the wrapper and with plain Pulumi", function () {
  this.timeout(3_600_000);
  const hasPython = findExecutableOnPath("pulumi-language-python", process.env) !== undefined;
  let stack: RoutedStack;
  let base: Program;
  let data: string;
  let firstObjects: string;

  /** Reads what identifies the cloud: its encryption key, and a file that only its volume has. */
  const readData = () => inPod("sha256sum", "/var/lib/one/.one/one_key", "/var/lib/one/canary");
  const readPasswords = () =>
    readJsonPath("{.data}", "-n", name, "secret", `${name}-backup-passwords`);
  const listObjects = () =>
    readJsonPath("{.items[*].metadata.uid}", "-n", name, "statefulset,pvc,secret,service,cronjob");

  before(async () => {
    const { reference, version } = await getTestImage();
    stack = await RoutedStack.create();
    const off = { enabled: false };
    const args = {
      version,
      image: { reference },
      createNamespace: false,
      services: {
        fireedge: off,
        oneflow: off,
        onegate: off,
        hem: off,
      },
      storage: { size: "2Gi" },
      backup: {
        schedule: "0 0 1 1 *",
        repository: { volume: { size: "1Gi" } },
      },
    };
    base = { name, args, declaredNamespace: name, protect: true };
    stack.declare(base);
    stack.installPackage(previousRelease ?? projectRoot);
    const deployed = stack.succeed("typescript", [...up, "--skip-preview"]);
    await Promise.all([deployed, hasPython && stack.installPython()]);
    stack.installPackage(projectRoot);
    firstObjects = await listObjects();
    await inPod("sh", "-c", "head -c 32 /dev/urandom >/var/lib/one/canary");
    data = await readData();
  });

  beforeEach(() => {
    stack.declare(base);
  });

  after(() => removeNamespace(name));

  function forEachRoute(title: string, test: (route: Route) => Promise<void>): void {
    for (const route of routes) {
      it(`${title}: ${route}`, function () {
        if (route === "python" && !hasPython) {
          skipBecause(this, "there is no pulumi-language-python on PATH");
        }
        return test(route);
      });
    }
  }

  async function expectRejection(
    route: Route,
    command: readonly string[],
    message: RegExp,
    variables = {},
  ) {
    const { code, output } = await stack.run(route, command, variables);
    expect(output).to.match(message);
    expect(code, output).not.to.equal(0);
    return output;
  }

  /** Runs a backup, and returns its log. */
  async function backUp(job: string): Promise<string> {
    await inNamespace("create", "job", job, `--from=cronjob/${name}-backup`);
    const hasEnded = (line: string) => /Complete|Failed/.test(line);
    await watchUntil(
      "the backup ends",
      hasEnded,
      900,
      "{.status.conditions[*].type}",
      "-n",
      name,
      `job/${job}`,
    );
    const log = await inNamespace("logs", `job/${job}`);
    expect(await readJsonPath("{.status.succeeded}", "-n", name, `job/${job}`), log).to.equal("1");
    await inNamespace("delete", "job", job);
    return log;
  }

  /** Runs the `kubectl` commands that a message advises. */
  async function followAdvice(output: string): Promise<void> {
    const commands = new Set(output.match(/kubectl (patch pv|-n \S+ (scale|delete|wait)) .*/g));
    expect(commands.size, output).to.be.greaterThan(0);
    for (const command of commands) await runForOutput("sh", ["-c", command], { seconds: 600 });
  }

  it("replace nothing in the first update, and retain the volumes before the first backup", async () => {
    await stack.succeed("typescript", [...up, "--skip-preview"]);
    expect((await listObjects()).split(" ")).to.include.members(firstObjects.split(" "));
    const volumes = await readJsonPath("{.items[*].spec.volumeName}", "-n", name, "pvc");
    const policies = await readJsonPath(
      "{..persistentVolumeReclaimPolicy}",
      "pv",
      ...volumes.split(" "),
    );
    expect(policies).to.equal("Retain Retain");
    // The provider sometimes records a Service as it was before its update.
    await stack.succeed("typescript", ["refresh", "--yes", "--skip-preview"]);
    await stack.succeed("typescript", ["preview", "--expect-no-changes"]);
    await backUp("first");
  });

  for (const [scenario, { change, args, command, message }] of Object.entries(rejections)) {
    forEachRoute(`reject ${scenario}`, async (route) => {
      const objects = await listObjects();
      stack.declare({ ...base, ...change, args: { ...base.args, ...args } });
      await expectRejection(route, command, message);
      expect(await listObjects()).to.equal(objects);
      expect(await readData()).to.equal(data);
    });
  }

  forEachRoute("allow an update of the protected component", async (route) => {
    const hostname = `${route}.example.net`;
    base = { ...base, args: { ...base.args, hostname } };
    stack.declare(base);
    await stack.succeed(route, [...up, "--skip-preview"]);
    expect(await readJsonPath("{.spec}", "-n", name, "pod", `${name}-0`)).to.contain(hostname);
    expect(await readData()).to.equal(data);
  });

  describe("in another cluster", () => {
    skipWithout(...controlPlaneCommands);
    const other = new ControlPlane();
    before(() => other.start(["namespace"]));
    after(() => other.stop());

    forEachRoute("reject starting a second cloud", async (route) => {
      await expectRejection(route, [...up, "--refresh"], /deployed to another cluster/, {
        KUBECONFIG: other.kubeconfigFile,
      });
      const { items } = await other.get<{ items: unknown[] }>("/apis/apps/v1/statefulsets");
      expect(items).to.deep.equal([]);
    });

    forEachRoute("reject destroying the protected component", async (route) => {
      // Even a rejected `destroy` may remove a default provider that no resource uses.
      const countResources = async () =>
        (await stack.exportState()).filter(
          (resource) =>
            "type" in resource && !String(resource.type).startsWith("pulumi:providers:"),
        ).length;
      const count = await countResources();
      await expectRejection(route, destroy, /protect|deployed to another cluster/, {
        KUBECONFIG: other.kubeconfigFile,
      });
      expect(await countResources()).to.equal(count);
    });

    // A delete hook would make every `destroy` without `--run-program` fail, so only the wrapper can reject this.
    forEachRoute("keep the data when `destroy` runs without `protect`", async (route) => {
      const [state, objects] = [await stack.exportState(), await listObjects()];
      await stack.importState(state.map((resource) => ({ ...resource, protect: false })));
      try {
        const variables = { KUBECONFIG: other.kubeconfigFile };
        if (route === "wrapper") {
          await expectRejection(route, destroy, /deployed to another cluster/, variables);
        } else {
          await stack.run(route, destroy, variables);
          expect(await stack.exportState()).to.deep.equal([]);
          await expectRejection(route, up, /already exists/);
        }
        expect(await listObjects()).to.equal(objects);
        expect(await readData()).to.equal(data);
      } finally {
        await stack.importState(state);
      }
    });
  });

  describe("after the data PVC was deleted", () => {
    let advice: string;
    before(() => inNamespace("delete", "pvc", claim, "--wait=false"));

    forEachRoute("reject an update while the PVC is terminating", async (route) => {
      await expectRejection(route, up, /is terminating/);
      expect(await readData()).to.equal(data);
    });

    it("keep the pod from starting an empty cloud on the new volume", async () => {
      await inNamespace("delete", "pod", `${name}-0`);
      const refuses = (line: string) => line.includes("the data volume is empty");
      const messages = "{.status.containerStatuses[*]..terminated.message}";
      await watchUntil("oned refuses to start", refuses, 900, messages, "-n", name, "pods");
    });

    forEachRoute("reject an update on the new volume", async (route) => {
      advice = await expectRejection(route, up, /was replaced/);
    });

    it("get the data back with the advised commands", async () => {
      await followAdvice(advice);
      await stack.succeed("typescript", [...up, "--refresh", "--skip-preview"]);
      await inNamespace("rollout", "status", `statefulset/${name}`);
      expect(await readData()).to.equal(data);
    });
  });

  describe("after the namespace was deleted", () => {
    let advice: string;
    before(() => kubectl(["delete", "namespace", name], { seconds: 900 }));

    forEachRoute("reject starting an empty cloud", async (route) => {
      advice = await expectRejection(route, [...up, "--refresh"], /empty cloud/);
      // One command for the data volume, and one for the backup volume.
      expect(new Set(advice.match(/kubectl patch pv \S+/g)), advice).to.have.lengthOf(2);
      expect(await kubectl(["get", "namespace", name, "--ignore-not-found"])).to.equal("");
    });

    it("get the data back with the advised commands", async () => {
      await followAdvice(advice);
      await stack.succeed("typescript", [...up, "--refresh", "--skip-preview"]);
      expect(await readData()).to.equal(data);
    });
  });

  describe("at the end of a cloud", () => {
    forEachRoute(
      "keep data and backups when `destroy` deletes the program's Namespace",
      async (route) => {
        stack.declare({ ...base, protect: false });
        await stack.succeed(route, [...up, "--skip-preview"]);
        await backUp("before");
        const passwords = await readPasswords();
        const backups = await readJsonPath(
          "{.spec.volumeName}",
          "-n",
          name,
          "pvc",
          `${name}-backup`,
        );
        await stack.succeed(route, destroy);
        expect(await kubectl(["get", "namespace", name, "--ignore-not-found"])).to.equal("");

        await followAdvice(await stack.succeed(route, ["preview"]));
        await stack.succeed(route, [...up, "--skip-preview"]);
        expect(await readData()).to.equal(data);
        // The new stack has another password, and opens the repository with the one from the data volume.
        expect(await readPasswords()).not.to.equal(passwords);
        expect(await backUp("after")).to.contain("adding the new password to the repository");
        expect(
          await readJsonPath("{.spec.volumeName}", "-n", name, "pvc", `${name}-backup`),
        ).to.equal(backups);
      },
    );

    it("start a new cloud on request, and let `retain: false` delete its volume", async () => {
      await kubectl(["delete", "namespace", name], { seconds: 900 });
      const storage = { size: "2Gi", retain: false };
      stack.declare({ ...base, protect: false });
      await stack.succeed("wrapper", [...up, "--refresh", "--new-cloud"]);
      expect(await inPod("ls", "/var/lib/one")).not.to.contain("canary");
      const volume = await readJsonPath("{.spec.volumeName}", "-n", name, "pvc", claim);
      const readPolicy = () => readJsonPath("{.spec.persistentVolumeReclaimPolicy}", "pv", volume);
      expect(await readPolicy()).to.equal("Retain");
      stack.declare({ ...base, protect: false, args: { ...base.args, storage } });
      await stack.succeed("typescript", [...up, "--skip-preview"]);
      expect(await readPolicy()).to.equal("Delete");
    });
  });
});
