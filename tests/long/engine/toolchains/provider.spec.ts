import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect } from "chai";
import { callOned } from "../../../image/support/xmlRpc";
import { coreServices, lowCpuServices } from "../../../support/cluster/replicaSettings";
import { readCaCertificate } from "../../../support/engine/planEffects";
import { findInstallCommand } from "../../../support/engine/releaseRepository";
import { getTestImage } from "../../../support/image/testImage";
import { execInPod, removeNamespace } from "../../../support/kubernetes/kubectl";
import { Cleanup } from "../../../support/mocha/cleanup";
import { useTools } from "../../../support/mocha/tools";
import { serveGuestImage } from "../../../support/servers/guestImageServer";
import { findInstalledCommand } from "../../../support/tools/toolbox";
import { readManualCommands } from "../../../support/util/manualCommands";
import { sampleKeys } from "../../../support/util/sampleKeys";
import { createTempDir, TempDir } from "../../../support/util/tempDir";
import type { KvmHost } from "../../cluster/faults/kvmHost";
import {
  addServer,
  createDatastoreDirectory,
  requireRealHosts,
} from "../../cluster/faults/realCloud";
import { createShell, getClone } from "./clone";

const namespace = "provider";

// The tests share one deployment and run in order.
describe("examples/cloud, with OpenNebula's Terraform provider", function () {
  this.timeout(1_200_000);
  useTools("git", "qemu-img");
  const cleanup = new Cleanup();
  const project = new TempDir(createTempDir());
  let type: (commands: string) => Promise<string>;
  let server: KvmHost;

  const listDomains = () => server.exec("virsh", "-c", "qemu:///system", "list", "--name");
  const readProgram = () => readFileSync(project.resolve("index.ts"), "utf8");

  before(async function () {
    await requireRealHosts(this);
    const clone = await getClone();
    type = await createShell(project.path);
    symlinkSync(clone, project.resolve("opennebula-kubernetes"));
    project.write("Pulumi.yaml", "name: cloud\nruntime: nodejs\n");
    project.write("index.ts", readFileSync(join(clone, "examples/cloud/index.ts")));
    // Where Terraform's registry is unreachable, a provider on PATH replaces the download.
    const source = findInstalledCommand("terraform-provider-opennebula") ?? "opennebula/opennebula";
    const add = readManualCommands(
      "guides/resources-as-code.md",
      "Configure the OpenNebula provider",
    );
    await type(`(cd opennebula-kubernetes && npm pack --silent --ignore-scripts)
      ${findInstallCommand("npm install ./")}
      ${add.replace("opennebula/opennebula", source)}`);
  });
  after(() => cleanup.run());

  it("type-checks with the generated SDK", async () => {
    await type("npx tsc --noEmit --strict --skipLibCheck --module nodenext index.ts");
  });

  it("deploys the front-end, a user and a running VM in one update", async () => {
    server = await addServer(cleanup, 0, createDatastoreDirectory());
    await server.runAsRoot("ip link add virbr0 up type bridge");
    cleanup.add(() => removeNamespace(namespace));
    const { reference, version } = await getTestImage();
    const args = {
      namespace,
      hypervisors: [server.toHypervisorArgs()],
      credentials: { sshPrivateKey: sampleKeys.pkcs1.privateKey },
      services: { ...lowCpuServices, ...coreServices, oneflow: {} },
    };
    const program = readProgram()
      .replace(/version: .*/, `version: "${version}",`)
      // With `vcpu`, the NIC would need vhost-net, which test kernels lack.
      .replace("vcpu: 1,", "")
      .replace(/registry\.example\.net[^"]+/, reference)
      .replace(/hypervisors: .*/, () => `...${JSON.stringify(args)},`)
      .replace(/https:\/\/cloud\.debian\.org[^"]+/, await serveGuestImage(cleanup, server.host));
    project.write("index.ts", `${program}export const adaPassword = password.result;\n`);
    await type("pulumi stack init test && pulumi up --yes");

    expect(await listDomains()).to.equal("one-0");
    expect(await type("pulumi stack output address")).to.equal("192.168.122.100\n");
    const session = `ada:${(await type("pulumi stack output --show-secrets adaPassword")).trim()}`;
    const { xmlrpc } = JSON.parse(await type("pulumi stack output --json endpoints")) as {
      xmlrpc: string;
    };
    const { value } = await callOned(
      new URL(xmlrpc).hostname,
      "one.user.info",
      [session, -1],
      10,
      await readCaCertificate(namespace),
    );
    expect(value).to.contain("GNAME&gt;users&lt;");
  });

  it("has no changes afterwards, and keeps the VM while the front-end restarts", async () => {
    await type("pulumi preview --expect-no-changes");
    project.write(
      "index.ts",
      readProgram().replace("vmBackup: {},", '$& timeZone: "Europe/Berlin",'),
    );
    await type("pulumi up --yes");
    const pod = { namespace, pod: "one-0", container: "oned" };
    expect(await execInPod(pod, "echo $TZ; onevm list --csv --no-header -l ID,STAT")).to.equal(
      "Europe/Berlin\n0,runn",
    );
  });

  it("deletes the VM before the front-end", async () => {
    await type("pulumi destroy --yes");
    expect(await listDomains()).to.equal("");
  });
});
