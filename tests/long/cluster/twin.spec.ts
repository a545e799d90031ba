import { randomBytes } from "node:crypto";
import { expect } from "chai";
import {
  type BackupSource,
  buildVerificationReader,
  openBackupSource,
} from "../../../cli/commands/upgradeTwin/backupReader";
import { FrontEndClone } from "../../../cli/commands/upgradeTwin/clone";
import {
  buildCloneManifests,
  buildCurrentArgs,
  buildIsolationContainer,
} from "../../../cli/commands/upgradeTwin/manifests";
import { testUpgrade } from "../../../cli/commands/upgradeTwin/upgrade";
import { generateSshKeys, renderSimulation } from "../../../cli/lib/temporary/simulation";
import { prepareCloneContext } from "../../support/cluster/cloneContext";
import { coreServices } from "../../support/cluster/replicaSettings";
import { TestFrontEnd } from "../../support/cluster/testFrontEnd";
import {
  kubectl,
  readJsonPath,
  removeNamespace,
  tryExecInPod,
  startPod,
} from "../../support/kubernetes/kubectl";
import { skipBecause } from "../../support/mocha/skip";
import { createInProcessRunner } from "../../support/pulumi/evaluateInProcess";

const ssh =
  "ssh -F /dev/null -o BatchMode=yes -o ConnectTimeout=5 -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null";

const readPodIp = (namespace: string): Promise<string> =>
  readJsonPath("{.status.podIP}", "pod", "-n", namespace, "one-0");

// The front-end's SSH server acts as a host, because it accepts oneadmin's key.
describe("A clone with only one of its isolation barriers", () => {
  const namespace = `twin-test-${randomBytes(3).toString("hex")}`;
  let frontEnd: TestFrontEnd;
  let address: string;
  let twin: FrontEndClone;
  let source: BackupSource | undefined;

  before(async function () {
    this.timeout("20m");
    frontEnd = await TestFrontEnd.deploy({
      services: coreServices,
      backup: { schedule: "0 0 1 1 *", password: "a-password-1" },
    });
    address = await readPodIp(frontEnd.namespace);
    const { version, reference: image } = frontEnd.image;
    const release = { version, image };
    const { subject, verification, api, user } = await prepareCloneContext(frontEnd, release, {});
    twin = new FrontEndClone(api, user, "one", namespace);
    // The pod keeps its network, and no network policy applies.
    await kubectl(["create", "namespace", namespace]);
    const credentials = { oneadminPassword: "a-password-1", ...generateSshKeys() };
    const args = {
      ...buildCurrentArgs(subject, release, { namespace, credentials }),
      services: coreServices,
    };
    const objects = await renderSimulation("one", args, createInProcessRunner());
    const shape = { stage: "before", image, isCutOff: false } as const;
    await twin.apply(buildCloneManifests(objects, shape));
    source = await openBackupSource(api, user, buildVerificationReader(subject, verification));
    await twin.receiveBackup(source, "before");
    await twin.waitUntilReady("before");
  });

  after(async () => {
    await source?.close();
    await removeNamespace(namespace);
    await frontEnd.remove();
  });

  const runInClone = (script: string, input = "") =>
    tryExecInPod({ namespace, pod: "one-0", container: "oned" }, script, input);

  it("can't log in to a host, because it has none of the front-end's keys", async () => {
    const { code, stderr } = await runInClone(
      `find / -xdev -type f -readable \\( -name 'id_*' -o -name '*_key' -o -name '*.pem' \\) 2>/dev/null |
        xargs grep -l 'PRIVATE KEY' | while read -r key; do ! ${ssh} -i "$key" oneadmin@${address} true || exit 9; done
      ${ssh} oneadmin@${address} true`,
    );
    expect(code).to.equal(255);
    expect(stderr).to.match(/Permission denied/);
  });

  it("reaches no host with the keys while its network is disabled", async () => {
    const image = frontEnd.image.reference;
    const command = ["sleep", "600"];
    const volumeMounts = [{ name: "tmp", mountPath: "/tmp" }];
    const spec = {
      initContainers: [buildIsolationContainer({}, { image })],
      containers: [{ name: "cut", image, command, volumeMounts }],
      volumes: [{ name: "tmp", emptyDir: {} }],
    };
    await startPod(namespace, "cut", spec);
    const login = `umask 077; cat >/tmp/key; ${ssh} -i /tmp/key oneadmin@${address} true`;
    const { code, stderr } = await tryExecInPod(
      { namespace, pod: "cut" },
      login,
      frontEnd.sshKey.privateKey,
    );
    expect([code, /Network is unreachable/.test(stderr)], stderr).to.deep.equal([255, true]);
  });

  it("connects to no host even with keys and network, because its drivers are simulated", async function () {
    if (frontEnd.image.isStub) skipBecause(this, "the fake oned contacts no hosts");
    const cloneAddress = await readPodIp(namespace);
    const countLogins = async (): Promise<number> =>
      (await frontEnd.readLog("sshd")).split(cloneAddress).length;
    const key = frontEnd.sshKey.privateKey;
    const { code, stderr } = await runInClone(
      `umask 077; rm -f ~/.ssh/id_rsa*; cat >~/.ssh/id_rsa; ${ssh} -i ~/.ssh/id_rsa oneadmin@${address} true`,
      key,
    );
    expect(code, stderr).to.equal(0);
    const before = await countLogins();
    const { stdout } = await runInClone(`
      onehost create ${address} -i kvm -v kvm >/dev/null
      for ((i = 0; i < 90; i++)); do onehost list -l STAT --csv | grep -q '^on' && break; sleep 1; done
      onehost list -l STAT --csv | tail -n 1
      onevm create --name any --cpu 0.1 --memory 64 >/dev/null; onevm deploy any ${address} >/dev/null
      for ((i = 0; i < 60; i++)); do onevm list -l STAT --csv | grep -q runn && break; sleep 1; done
      onevm list -l STAT --csv | tail -n 1`);
    expect(stdout.trim().split("\n")).to.deep.equal(["on", "runn"]);
    expect(await countLogins()).to.equal(before);
  });
});

describe("An upgrade test on a clone", function () {
  this.timeout("40m");

  it("rolls back with the same backup, and upgrades again if the clone is kept", async () => {
    const commonArgs = {
      services: coreServices,
      backup: { schedule: "0 0 1 1 *", password: "a-password-1" },
    };
    const frontEnd = await TestFrontEnd.deploy(commonArgs);
    try {
      const { version, reference: image } = frontEnd.image;
      const parts = await prepareCloneContext(frontEnd, { version, image }, commonArgs);
      const { subject, verification, api, user } = parts;
      const buildReader = () => Promise.resolve(buildVerificationReader(subject, verification));
      const attempt = await testUpgrade(subject, { api, buildReader, keep: true }, user);
      await attempt.kept?.remove();
      expect(attempt.forecast).to.have.property("wayBack").that.is.a("number");
    } finally {
      await frontEnd.remove();
    }
  });
});
