import { spawn } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect } from "chai";
import { callAsOneadmin } from "../../../image/support/xmlRpc";
import { ObjectLockStore } from "../../../support/backups/objectLockStore";
import { coreServices } from "../../../support/cluster/replicaSettings";
import { useInstalledEngine } from "../../../support/engine/engineProject";
import { readCaCertificate, readLoadBalancerIp } from "../../../support/engine/planEffects";
import { getTestbedCommand } from "../../../support/hosts/testbed";
import { getTestImage } from "../../../support/image/testImage";
import { readJsonPath, removeNamespace } from "../../../support/kubernetes/kubectl";
import { Cleanup } from "../../../support/mocha/cleanup";
import { getTestRegistry } from "../../../support/mocha/prerequisites";
import { requireInitialized } from "../../../support/mocha/requireInitialized";
import { useTools } from "../../../support/mocha/tools";
import { readManualCommands, translateForClone } from "../../../support/util/manualCommands";
import { runForOutput } from "../../../support/util/runCommand";
import { createTempDir, TempDir } from "../../../support/util/tempDir";
import { requireRealHosts } from "../../cluster/faults/realCloud";
import { createPulumiHome, getClone } from "./clone";

const name = "air-gapped";
const stackFile = "Pulumi.hypervisors.yaml";

// The tests share one deployment and run in order.
describe("A bundle on the newest Pulumi SDK", function () {
  this.timeout(1_200_000);
  useTools("git", "socat", "minio");
  const cleanup = new Cleanup();
  /** The home directory of the disconnected workstation, which has only Node.js, Docker and a kubeconfig. */
  const home = new TempDir(createTempDir());
  const project = home.resolve("opennebula-kubernetes");
  /** The command that enters the disconnected network. */
  let enter: string[];
  let registry: string;
  let reference: string;

  before(async function () {
    await requireRealHosts(this);
    useInstalledEngine();
    registry = requireInitialized(getTestRegistry());
    const workstation = await cleanup.addExternalHost(false);
    enter = [getTestbedCommand(), "host", "exec", workstation.name, "--"];
    // The registry listens on the loopback interface, so a socket leads to it.
    const socket = home.resolve("registry.sock");
    const relay = spawn("socat", [`UNIX-LISTEN:${socket},fork`, `TCP:${registry}`]);
    cleanup.add(() => relay.kill());
    workstation.spawn(
      "socat",
      `TCP-LISTEN:${registry.replace(/.*:/, "")},bind=127.0.0.1,fork`,
      `UNIX:${socket}`,
    );
    cleanup.add(() => removeNamespace(name));
  });
  after(() => cleanup.run());

  /** Runs commands on the workstation, and answers the prompt of `up`. `prefix` is a command that runs the shell. */
  function type(
    commands: string,
    cwd: string,
    prefix: readonly string[] = [],
    variables = {},
  ): Promise<string> {
    const { KUBECONFIG, DOCKER_HOST } = process.env;
    const env = {
      HOME: home.path,
      // Pulumi ignores HOME, and would log the real user in to the test's backend.
      PULUMI_HOME: home.resolve(".pulumi"),
      PATH: `${dirname(process.execPath)}:/usr/bin:/bin`,
      KUBECONFIG,
      DOCKER_HOST,
      ...variables,
    };
    const assignments = Object.entries(env).flatMap(([key, value]) =>
      value ? [`${key}=${value}`] : [],
    );
    const script = `exec 2>&1\n${commands.replace("kubernetes up ", "$&--yes ")}`;
    const [command, ...args] = [
      ...prefix,
      "env",
      "-i",
      ...assignments,
      "bash",
      "-eo",
      "pipefail",
      "-c",
      script,
    ];
    return runForOutput(command, args, { cwd, seconds: 1100 });
  }

  const readPodUid = () => readJsonPath("{.metadata.uid}", "pod", "-n", name, `${name}-0`);

  it("is created in a clone", async () => {
    const cwd = await getClone();
    const image = await getTestImage();
    const config = Object.entries({
      name,
      version: image.version,
      image: { reference: image.reference },
      expose: { type: "LoadBalancer" },
      storage: { size: "1Gi" },
      services: coreServices,
    }).map(([key, value]) => `  opennebula-kubernetes:${key}: ${JSON.stringify(value)}\n`);
    writeFileSync(join(cwd, stackFile), `config:\n${config.join("")}`);
    const env = { ...process.env, PULUMI_HOME: createPulumiHome(cwd) };
    const commands = translateForClone(
      readManualCommands("getting-started/air-gapped.md", "Create the bundle"),
    );
    await runForOutput("bash", ["-ec", `${commands}mv bundle/hypervisors '${home.path}'`], {
      cwd,
      env,
      seconds: 1100,
    });
  });

  it("installs in a network that reaches only the cluster and the registry", async () => {
    const npmRegistry = (await runForOutput("npm", ["config", "get", "registry"])).trim();
    const probe = `curl -s -m 5 -o /dev/null ${npmRegistry} || echo unreachable`;
    expect(await type(probe, home.path, enter)).to.equal("unreachable\n");
    const commands = translateForClone(
      readManualCommands("getting-started/air-gapped.md", "Install from the bundle"),
    );
    const output = await type(
      commands.replace("registry.example.net:5000", registry),
      home.path,
      enter,
    );
    [, reference = ""] = /image\.reference: (\S+)/.exec(output) ?? [];
    expect(reference, output).to.contain(`${registry}/cloud/`);
  });

  it("deploys there", async () => {
    const file = join(project, stackFile);
    writeFileSync(
      file,
      readFileSync(file, "utf8").replace((await getTestImage()).reference, reference),
    );
    await type(
      translateForClone(
        readManualCommands("getting-started/air-gapped.md", "Install from the bundle, 2"),
      ),
      project,
      enter,
    );
    const print = readManualCommands("operations/pulumi-state.md", "Use local state").trim();
    const password = (await type(`${print} 2>/dev/null`, project, enter)).trim();
    const access = {
      address: await readLoadBalancerIp(name),
      password,
      caCertificate: await readCaCertificate(name),
    };
    expect(await callAsOneadmin(access, "user.info", 0)).to.contain("oneadmin");
    expect(
      await readJsonPath("{.spec.containers[0].image}", "pod", "-n", name, `${name}-0`),
    ).to.equal(reference);
  });

  describe("with an S3 backend", () => {
    let variables: Record<string, string>;

    before(async () => {
      const store = await ObjectLockStore.start("minio");
      cleanup.add(() => store.stop());
      const { endpoint, bucket, accessKeyId, secretAccessKey, region } =
        store.bucket("pulumi-state");
      await runForOutput("curl", [
        ...[
          "-fsS",
          "-X",
          "PUT",
          `${endpoint}/${bucket}`,
          "-u",
          `${accessKeyId}:${secretAccessKey}`,
        ],
        ...["--aws-sigv4", `aws:amz:${region}:s3`, "-H", "x-amz-content-sha256: UNSIGNED-PAYLOAD"],
      ]);
      variables = {
        AWS_ENDPOINT_URL: endpoint,
        AWS_REGION: region,
        AWS_ACCESS_KEY_ID: accessKeyId,
        AWS_SECRET_ACCESS_KEY: secretAccessKey,
        PULUMI_SKIP_UPDATE_CHECK: "true",
      };
    });

    it("moves the local state there without a change", async () => {
      const uid = await readPodUid();
      const move = readManualCommands(
        "operations/pulumi-state.md",
        "Share state in a remote backend, 2",
      );
      const check = "npx pulumi preview --stack hypervisors --expect-no-changes";
      await type(
        `${translateForClone(move)}rm -r state.json .pulumi\n${check}`,
        project,
        [],
        variables,
      );
      expect(await readPodUid()).to.equal(uid);
    });

    it("updates the front-end from there", async () => {
      const commands = readManualCommands(
        "operations/pulumi-state.md",
        "Share state in a remote backend",
      ).replace("/path/to/the/team", "~/.config/opennebula-kubernetes");
      const passphrase = "PULUMI_CONFIG_PASSPHRASE_FILE=~/.config/opennebula-kubernetes/passphrase";
      const change = "npx pulumi config set --path backup.repository.volume.size 1Gi";
      const status =
        "npx opennebula-kubernetes backup && npx pulumi stack export && test ! -e .pulumi";
      expect(
        await type(
          `${passphrase} ${change}\n${translateForClone(commands)}${status}`,
          project,
          [],
          variables,
        ),
      ).to.contain(`CronJob::${name}-backup`);
    });
  });
});
