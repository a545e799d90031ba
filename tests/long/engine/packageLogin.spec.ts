import { readFileSync } from "node:fs";
import { expect } from "chai";
import {
  findFreeLoadBalancerIp,
  loadBalancerIpAnnotation,
} from "../../support/cluster/loadBalancer";
import { captureFailure, EngineProject } from "../../support/engine/engineProject";
import { describeProvider } from "../../support/engine/plugins";
import type { ExternalHost } from "../../support/hosts/externalHost";
import { getWorkstationAddress } from "../../support/hosts/testbed";
import { findInImage } from "../../support/image/findInImage";
import { startRepository } from "../../support/image/packageRepository";
import { kubectl, readJsonPath } from "../../support/kubernetes/kubectl";
import { Cleanup } from "../../support/mocha/cleanup";
import { getTestRegistry } from "../../support/mocha/prerequisites";
import { requireInitialized } from "../../support/mocha/requireInitialized";
import {
  listCanaries,
  type Login,
  PrivateRepository,
  sampleLogins,
} from "../../support/servers/privateRepository";
import { runCommand } from "../../support/util/runCommand";
import { sampleKeys } from "../../support/util/sampleKeys";
import { addUnpreparedServer, requireRealHosts } from "../cluster/faults/realCloud";

const name = "enterprise-login";
const { withSpaces, withoutSpaces } = sampleLogins;

// The tests share one deployment and run in order.
describe("`pulumi up` with a package repository that requires a login", () => {
  const remains = new Cleanup();
  let repository: PrivateRepository;
  let project: EngineProject;
  let host: ExternalHost;
  let output = "";

  before(async function () {
    await requireRealHosts(this);
    const packages = await startRepository();
    const workstation = getWorkstationAddress();
    repository = await new PrivateRepository(packages.url, withoutSpaces).start(
      workstation,
      workstation,
    );
    remains.add(() => {
      repository.stop();
    });
    ({ host } = await addUnpreparedServer(remains));
    project = await EngineProject.withFrontEnd(name, {
      "image.build.registry": getTestRegistry() ?? "",
      "image.build.network": "host",
      "image.build.packageKey": `${repository.publicUrl}/repo2.key`,
    });
    remains.add(() => project.remove(name));
    const address = requireInitialized(await findFreeLoadBalancerIp());
    await project.configure({
      "packageLogin.repository": repository.url,
      "tproxy.enabled": "true",
      "services.fireedge.enabled": "false",
      "services.guacd.enabled": "false",
      "services.oneflow.enabled": "false",
      "services.hem.enabled": "false",
      [`expose.annotations["${loadBalancerIpAnnotation}"]`]: address,
      "hypervisors[0].name": host.name,
      "hypervisors[0].address": host.address,
      "hypervisors[0].sshHostKey": host.readHostKey(),
      "enrolment.timeoutSeconds": "900",
    });
    await project.configureSecret("enrolment.login.privateKey", sampleKeys.pkcs1.privateKey);
  });
  after(() => remains.run());

  const up = () => project.stack.up({ diff: true, onOutput: (text) => (output += text) });
  const readPod = (path: string) => readJsonPath(path, "-n", name, `pod/${name}-0`);
  const readImage = () => readPod("{.spec.containers[0].image}");
  const updateHost = () => host.runAsRoot("apt-get update -o APT::Update::Error-Mode=any");

  async function setLogin({ username, password }: Login): Promise<void> {
    await project.configureSecret("packageLogin.username", username);
    await project.configureSecret("packageLogin.password", password);
  }

  /** Lists the host's files that contain a login, with their permissions. */
  async function listFilesWithLogin(): Promise<string[]> {
    const script = 'cd "$1" && grep -rlaFf - etc root var tmp | xargs -r stat -c "%a %n"';
    const { stdout } = await runCommand("sh", ["-c", script, "sh", host.root], {
      input: listCanaries().join("\n"),
    });
    return stdout.split("\n").filter(Boolean);
  }

  function readStateResources(): { inputs?: unknown }[] {
    const state = JSON.parse(readFileSync(project.stateFile, "utf8")) as {
      checkpoint: { latest: { resources: { inputs?: unknown }[] } };
    };
    return state.checkpoint.latest.resources;
  }

  async function expectNoLeak(): Promise<void> {
    const kinds = "pods,jobs,cronjobs,statefulsets,configmaps,events";
    const state = project.readBackendFiles();
    const isStub = (await describeProvider("docker")) === "stub";
    const texts = {
      output,
      // The stub of the Docker provider copies build arguments to its outputs.
      state: isStub ? state.replaceAll(/"FTP_PROXY": ?"(\\.|[^"\\])*"/g, "") : state,
      inputs: JSON.stringify(readStateResources().map(({ inputs }) => inputs)),
      config: project.configText,
      objects: await kubectl(["get", "-n", name, kinds, "-o", "json"]),
      logs: await kubectl([
        "logs",
        "-n",
        name,
        "-l",
        `app.kubernetes.io/instance=${name}`,
        "--all-containers",
        "--tail=-1",
      ]),
    };
    for (const [place, text] of Object.entries(texts)) {
      expect(text, place).not.to.equal("");
      expect(
        listCanaries().filter((canary) => text.includes(canary)),
        place,
      ).to.deep.equal([]);
    }
    const search = ["exec", "-i", "-n", name, `${name}-0`, "-c", "oned", "--", "sh", "-c"];
    const script = "grep -rlsaFf - /var/lib/one /var/log/one /etc/opennebula /run/one /tmp || true";
    expect(await kubectl([...search, script], { input: listCanaries().join("\n") })).to.equal("");
    expect(repository.publicRequests.filter(({ hasLogin }) => hasLogin)).to.deep.equal([]);
  }

  it("fails to build the image with a wrong login", async () => {
    await setLogin(withSpaces);
    expect(await captureFailure(up)).to.contain(
      `packageLogin: ${repository.url} rejected the username or password`,
    );
  });

  it("builds the image and prepares the host, without disclosing the login", async () => {
    await setLogin(withoutSpaces);
    await up();
    expect(repository.publicRequests.map(({ path }) => path).join()).to.contain("node-kvm");
    expect(await listFilesWithLogin()).to.deep.equal([
      "600 etc/apt/auth.conf.d/opennebula-kubernetes.conf",
    ]);
    expect(await findInImage(await readImage(), listCanaries())).to.deep.equal([]);
    await expectNoLeak();
  });

  it("rejects a wrong new login before it changes the front-end or the host", async () => {
    const uid = await readPod("{.metadata.uid}");
    await setLogin(withSpaces);
    expect(await captureFailure(up)).to.match(
      /rejected the username or password.*No running pod was stopped/,
    );
    expect(await readPod("{.metadata.uid}")).to.equal(uid);
    await updateHost();
  });

  it("rotates the login on the host without restarting the front-end", async () => {
    const uid = await readPod("{.metadata.uid}");
    repository.login = withSpaces;
    await up();
    await updateHost();
    expect(await listFilesWithLogin()).to.deep.equal(["600 etc/apt/opennebula-kubernetes.mirrors"]);
    expect(await readPod("{.metadata.uid}")).to.equal(uid);
    await expectNoLeak();
  });

  it("removes the login from the host and the cluster", async () => {
    await project.stack.removeAllConfig(["packageLogin", "image"]);
    await project.configure({
      "image.reference": await readImage(),
      "enrolment.packageRepository": repository.publicUrl,
      "enrolment.packageKey": `${repository.publicUrl}/repo2.key`,
    });
    await up();
    await updateHost();
    expect(await listFilesWithLogin()).to.deep.equal([]);
    expect(await kubectl(["get", "secrets", "-n", name, "-o", "name"])).not.to.contain(
      "package-login",
    );
  });
});
