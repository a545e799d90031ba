import { expect } from "chai";
import { hostAliases } from "../../../../components/pod/pod";
import type { OpenNebulaArgs } from "../../../../index";
import { containerOf, containersOf, type PlainPod, podOf } from "../../../support/podParts";
import { scenarios } from "../../../support/scenarios";

const off = { enabled: false };
const resources = { limits: { memory: "4Gi" } };

describe("pod", () => {
  let usual: PlainPod;
  let full: PlainPod;

  before(async () => {
    usual = await podOf();
    full = await podOf(scenarios["everything"]);
  });

  it("prepares, then has the SSH server up before oned and until it is gone", () => {
    const { initContainers = [], containers, terminationGracePeriodSeconds } = usual;
    const first = initContainers.map(({ name, restartPolicy }) => `${name} ${restartPolicy}`);
    expect(first).to.deep.equal(["prepare undefined", "sshd Always"]);
    const names = ["oned", "hem", "fireedge", "guacd", "oneflow", "onegate"];
    expect(containers.map(({ name }) => name)).to.deep.equal(names);
    expect(terminationGracePeriodSeconds).to.be.at.least(60);
  });

  it("has no sysctl in a node's network, which doesn't take one", async () => {
    const onNode = await podOf({ hostname: "node1", expose: { hostNetwork: true } });
    expect(onNode).to.include({ hostNetwork: true, dnsPolicy: "ClusterFirstWithHostNet" });
    expect(onNode.securityContext).to.include({ runAsNonRoot: true });
    expect(onNode.securityContext).not.to.have.property("sysctls");
  });

  it("runs the roles that are on, with the user's resources, else with requests of their own", async () => {
    const services = { hem: off, fireedge: off, guacd: off, oneflow: off, onegate: off };
    const limited = { oned: { resources }, sshd: { resources } };
    const pod = await podOf({ services: { ...services, ...limited } });
    expect(pod.containers.map(({ name }) => name)).to.deep.equal(["oned"]);
    for (const name of ["oned", "sshd"]) {
      expect(containerOf(pod, name).resources).to.deep.equal(resources);
    }
    for (const container of containersOf(usual)) {
      expect(container.resources?.requests).to.have.all.keys("cpu", "memory");
    }
  });

  it("is ready without a role that may fail, and says by events why it is down", async () => {
    const roles = ["hem", "fireedge", "guacd", "oneflow", "onegate"];
    const services = Object.fromEntries(roles.map((role) => [role, { onFailure: "warn" }]));
    const pod = await podOf({ services });
    for (const role of roles) {
      const container = containerOf(pod, role);
      expect(container).not.to.have.any.keys("startupProbe", "readinessProbe");
      expect(container.livenessProbe).to.deep.include({
        exec: { command: ["/usr/local/bin/healthy", role] },
        failureThreshold: 2_147_483_647,
      });
      expect(container.env).to.deep.equal([{ name: "OPENNEBULA_ON_FAILURE", value: "warn" }]);
      expect(containerOf(usual, role)).not.to.have.property("env");
    }
  });

  it("is pulled and placed as the user says, and has no empty lists", async () => {
    expect(usual).not.to.have.any.keys("imagePullSecrets", "affinity", "nodeSelector");
    const { scheduling = {} } = scenarios["everything"] ?? {};
    const image = { reference: "a:1", pullPolicy: "Always", pullSecrets: ["login"] } as const;
    const pod = await podOf({ image: { ...image, pullSecrets: ["login"] }, scheduling });
    expect(pod).to.deep.include({ imagePullSecrets: [{ name: "login" }], ...scheduling });
    for (const { imagePullPolicy } of containersOf(pod)) expect(imagePullPolicy).to.equal("Always");
  });

  it("runs on nodes with the image's kind of processor, unless the user chooses it", async () => {
    const kindOf = async (args: Partial<OpenNebulaArgs>) =>
      (await podOf(args)).nodeSelector?.["kubernetes.io/arch"];
    const arm = { "kubernetes.io/arch": "arm64" };
    const image = { build: { skipPush: true } };
    const onArm = { build: { skipPush: true, platform: "linux/arm64/v8" } };
    const matchExpressions = [{ key: "kubernetes.io/arch", operator: "Exists" }];
    const required = { nodeSelectorTerms: [{ matchExpressions }] };
    const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: required };
    // Only the registry knows what an existing image is for.
    expect(await kindOf({})).to.equal(undefined);
    expect(await kindOf({ image })).to.equal("amd64");
    expect(await kindOf({ image: onArm })).to.equal("arm64");
    expect(await kindOf({ image, scheduling: { nodeSelector: arm } })).to.equal("arm64");
    expect(await kindOf({ image, scheduling: { affinity: { nodeAffinity } } })).to.equal(undefined);
  });

  it("has environment only where configuration is made and the database opened, and no secret in it", () => {
    const counts = containersOf(full).map(({ name, env = [] }) => [name, env.length] as const);
    const { prepare = 0, ...others } = Object.fromEntries(counts.filter(([, count]) => count > 0));
    expect(prepare).to.be.above(5);
    expect(others).to.deep.equal({ oned: 6, onegate: 1 });
    expect(JSON.stringify(full)).not.to.contain("canary");
  });

  it("mounts secrets where they are needed only, and lets nobody write them", () => {
    const secrets = (full.volumes ?? []).filter(({ secret }) => secret !== undefined);
    const usersOf = (volume: string): string[] =>
      containersOf(full)
        .filter(({ volumeMounts = [] }) =>
          volumeMounts.some(({ name, readOnly }) => name === volume && readOnly === true),
        )
        .map(({ name }) => name);
    const names = ["settings", ...secrets.map(({ name }) => name)];
    expect(Object.fromEntries(names.map((name) => [name, usersOf(name)]))).to.deep.equal({
      settings: ["prepare"],
      credentials: ["prepare", "oned"],
      "host-key": ["sshd"],
      "secret-settings": ["prepare"],
      database: ["prepare", "oned"],
    });
  });

  it("shows its data to `prepare` as a whole, and to each role where OpenNebula has them", async () => {
    const pod = await podOf({ storage: { datastores: {} } });
    const home = [
      ...["data /var/lib/one home", "data /var/log/one log", "remotes /var/lib/one/remotes"],
      ...["datastores /var/lib/one/datastores", "etc /etc/one"],
      ...["run /run", "tmp /tmp", "var-tmp /var/tmp"],
    ];
    for (const { name, volumeMounts = [] } of containersOf(pod)) {
      const places = volumeMounts.map((mount) =>
        [mount.name, mount.mountPath, mount.subPath].join(" ").trim(),
      );
      const data = places.filter((place) => place.startsWith("data"));
      if (name === "prepare") expect(data).to.deep.equal(["data /data", "datastores /datastores"]);
      else expect(places, name).to.include.members(home);
      if (name !== "prepare") expect(data, name).to.have.length(3);
    }
    // Enrolment writes the names of hypervisors while guacd runs.
    const hosts = { name: "run", subPath: "one/hosts", mountPath: "/etc/hosts", readOnly: true };
    expect(containerOf(pod, "guacd").volumeMounts).to.deep.include(hosts);
  });
});

describe("way of the pod to its own external name", () => {
  it("is its loopback: not every balancer lets a pod reach itself", async () => {
    const alias = [{ ip: "127.0.0.1", hostnames: ["one.example.net"] }];
    expect((await podOf({ hostname: "one.example.net" })).hostAliases).to.deep.equal(alias);
    for (const hostname of ["auto", "192.0.2.1", "one-0.one-headless.one.svc.cluster.local"]) {
      expect(hostAliases(hostname), hostname).to.deep.equal([]);
    }
  });
});
