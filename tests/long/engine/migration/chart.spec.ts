import { expect } from "chai";
import { buildSourceImage, pushDatabaseImage } from "../../../support/image/auxiliaryImages";
import { pushTestImage } from "../../../support/image/testImage";
import {
  applyManifests,
  execInPod,
  kubectl,
  readJsonPath,
  removeNamespace,
  startPod,
} from "../../../support/kubernetes/kubectl";
import { Cleanup } from "../../../support/mocha/cleanup";
import { eventually } from "../../../support/util/eventually";
import { hostDriver, type KvmHost } from "../../cluster/faults/kvmHost";
import {
  addServer,
  createDatastoreDirectory,
  requireRealHosts,
} from "../../cluster/faults/realCloud";
import { Guests } from "../hosts/guests";
import { Migration } from "./migration";
import { password } from "./sourceServer";

const namespace = "migration-release";
const pod = "cloud-opennebula-0";
// In latin1, the second byte of "Á" is an unassigned character.
const group = "Ángel-東京";
const listGroups = "LANG=C.UTF-8 onegroup list -x | xmllint --xpath 'string(/)' -";

function toEnv(variables: Readonly<Record<string, string>>) {
  return Object.entries(variables).map(([name, value]) => ({ name, value }));
}

/** Builds a StatefulSet with the probes, the `fsGroup` and the single volume of the chart. */
function buildStatefulSet(image: string, database: string): object {
  const labels = { "app.kubernetes.io/instance": "cloud" };
  const probe = { exec: { command: ["bash", "-c", "oneuser show 0"] }, failureThreshold: 3 };
  const container = {
    name: "opennebula",
    image,
    command: ["bash", "/srv/chart"],
    env: toEnv({ DB_HOST: database, DB_PASSWORD: "of-the-database", ONEADMIN_PASSWORD: password }),
    livenessProbe: { ...probe, initialDelaySeconds: 120, periodSeconds: 30, timeoutSeconds: 10 },
    readinessProbe: { ...probe, initialDelaySeconds: 60, periodSeconds: 10, timeoutSeconds: 5 },
    volumeMounts: [{ name: "data", mountPath: "/var/lib/one" }],
  };
  const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } };
  return {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    metadata: { name: "cloud-opennebula", namespace, labels },
    spec: {
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: {
          containers: [container],
          // oned would otherwise look up the public marketplaces.
          dnsPolicy: "None",
          dnsConfig: { nameservers: ["127.0.0.1"] },
          securityContext: { fsGroup: 9869 },
          terminationGracePeriodSeconds: 5,
        },
      },
      volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
    },
  };
}

// The tests share one cloud and run in order.
describe("Migrating a release of the Helm chart", function () {
  this.timeout(900_000);
  const remains = new Cleanup();
  let host: KvmHost;
  let migration: Migration;
  let qemu: string;

  const readQemuPid = () => host.runAsRoot("pgrep -f '[g]uest=one-0,'");
  const readAddress = (name: string) =>
    readJsonPath("{.status.podIP}", "-n", namespace, "pod", name);
  const run = (script: string) =>
    execInPod(
      { namespace, pod, container: "opennebula" },
      "su oneadmin -c bash",
      `set -e\n${script}`,
    );
  const prints = (script: string, text: string) => async () =>
    (await run(script).catch(() => "")).trim() === text;

  before(async function () {
    await requireRealHosts(this);
    host = await addServer(remains, 0, createDatastoreDirectory());
    const reference = await pushDatabaseImage();
    await applyManifests([{ apiVersion: "v1", kind: "Namespace", metadata: { name: namespace } }]);
    remains.add(() => removeNamespace(namespace));
    const env = toEnv({
      MARIADB_DATABASE: "opennebula",
      MARIADB_USER: "oneadmin",
      MARIADB_PASSWORD_FILE: "/tmp/password",
    });
    const script = "echo of-the-database >/tmp/password && exec docker-entrypoint.sh mariadbd";
    const readinessProbe = { tcpSocket: { port: 3306 }, periodSeconds: 1 };
    await startPod(namespace, "mariadb", {
      containers: [
        { name: "mariadb", image: reference, command: ["sh", "-c", script], env, readinessProbe },
      ],
    });
    await execInPod(
      { namespace, pod: "mariadb", container: "mariadb" },
      "mariadb -uoneadmin -pof-the-database opennebula -e 'ALTER DATABASE CHARACTER SET latin1'",
    );
    await applyManifests([
      buildStatefulSet(await pushTestImage(await buildSourceImage()), await readAddress("mariadb")),
    ]);
    await eventually(
      "oned responds",
      prints("onehost list --no-header && echo up", "up"),
      180,
      1000,
    );
    host.host.write(".ssh/authorized_keys", `${await run("cat ~/.ssh/id_rsa.pub")}\n`);
    await run(`onehost create ${host.host.address} -i ${hostDriver} -v ${hostDriver}
      printf '#!/bin/sh\\n' >~/remotes/hooks/notify && chmod +x ~/remotes/hooks/notify
      printf '%s\\n' NAME=notify TYPE=api CALL=one.group.allocate COMMAND=notify >/tmp/hook && onehook create /tmp/hook`);
    await eventually(
      "the host is monitored",
      prints("onehost list --no-header -l STAT", "on"),
      120,
    );
    await new Guests(run).prepare(host);
    // Without sshd in the pod, a host can't fetch an image.
    await run("onevm create --name diskless --cpu 0.1 --memory 64 --hold && onevm deploy 0 0");
    await eventually("the VM runs", prints("onevm list --no-header -l STAT", "runn"), 120);
    qemu = await readQemuPid();
    await run(`LANG=C.UTF-8 onegroup create ${group}`);
    // `fsGroup` changes the modes of the volume's files for each new pod. ssh then rejects the key, so the VM may become UNKNOWN.
    await kubectl(["delete", "pod", "-n", namespace, pod]);
    await eventually(
      "the new pod responds",
      prints("onevm list >/dev/null && stat -c %a ~/.ssh/id_rsa", "660"),
      180,
      1000,
    );
    migration = await Migration.create(remains, "migration-chart");
    migration.project.setInput("database", { bundled: { reference } });
  });

  after(() => remains.run());

  it("blocks on what stays in the release, and keeps the user's remedy when it is accepted", async () => {
    const [source, finding] = [`helm://${namespace}/cloud`, "file:/var/lib/one/.aws"];
    await run("mkdir ~/.aws && echo '[default]' >~/.aws/config");
    const { code, output } = await migration.migrate(["inspect", source]);
    expect([code, output.match(/(?<=--accept )\S+(?=: )/g)], output).to.deep.equal([1, [finding]]);
    await migration.project.configure({
      "remotes[1].path": "hooks/aws",
      "remotes[1].secret": "true",
    });
    await migration.project.configureSecret("remotes[1].content", "of-the-user");
    await run("echo '# of-the-source' >>~/remotes/hooks/notify");
    const report = await migration.succeed("inspect", source, "--accept", finding);
    expect(report.match(/input:\S+(?=: )/g), report).to.deep.equal(["input:remotes[hooks/aws]"]);
  });

  it("moves it with its latin1 database, and scales it to zero", async () => {
    expect(await migration.succeed("rehearse")).to.contain(
      "1 VM, 1 network and 2 users are unchanged",
    );
    await migration.expectNoLostWrite(await readAddress(pod), migration.address, async () => {
      // The host counts only until the source has noticed that its key is rejected.
      expect(await migration.succeed("cutover", "--yes")).to.match(
        /Verified: 1 image file, (1 host|0 hosts), 1 VM/,
      );
    });
    expect(
      await readJsonPath("{.spec.replicas}", "-n", namespace, "statefulset", "cloud-opennebula"),
    ).to.equal("0");
    expect(await migration.run("cat ~/config"))
      .to.contain("VM_RESTRICTED_ATTR=OF_THE_SOURCE")
      .and.to.contain("COMPARE_BINARY=yes");
    expect(await migration.run(listGroups)).to.contain(group);
    expect(await migration.run("cat ~/remotes/hooks/{aws,notify}"))
      .to.contain("of-the-user")
      .and.to.contain("of-the-source");
    await migration.run("onegroup create hooked-é");
    await eventually("the hook has run", async () =>
      (await migration.run("onehook log --hook-id 0")).includes("SUCCESS"),
    );
    expect(await migration.guests.start(host, host.host.address)).to.equal(1);
    expect(await readQemuPid()).to.equal(qemu);
  });

  it("goes back with the changes", async () => {
    await migration.succeed("back", "--yes");
    expect(await run(listGroups))
      .to.contain(group)
      .and.to.contain("hooked-é");
    await run(`ssh ${host.host.address} true`);
    await eventually(
      "both VMs run",
      prints("onevm list --no-header -l STAT | xargs", "runn runn"),
      120,
    );
    expect(await readQemuPid()).to.equal(qemu);
  });
});
