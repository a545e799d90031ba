import { expect } from "chai";
import { buildHostAliases } from "../../../../components/network";
import type { OpenNebulaArgs } from "../../../../index";
import {
  getPodContainer,
  listPodContainers,
  type PlainPod,
  deployPodSpec,
} from "../../../support/pulumi/frontEndPod";
import { scenarios } from "../../../support/scenarios";

const off = { enabled: false };
const resources = { limits: { memory: "4Gi" } };

describe("the front-end pod", () => {
  let defaultPod: PlainPod;
  let fullPod: PlainPod;

  before(async () => {
    defaultPod = await deployPodSpec();
    fullPod = await deployPodSpec(scenarios["everything"]);
  });

  it("runs `prepare` first, and sshd as a sidecar that outlives oned", () => {
    const { initContainers = [], containers, terminationGracePeriodSeconds } = defaultPod;
    const first = initContainers.map(({ name, restartPolicy }) => `${name} ${restartPolicy}`);
    expect(first).to.deep.equal(["prepare undefined", "sshd Always"]);
    const names = ["oned", "hem", "fireedge", "guacd", "oneflow", "onegate"];
    expect(containers.map(({ name }) => name)).to.deep.equal(names);
    expect(terminationGracePeriodSeconds).to.be.at.least(60);
  });

  it("sets no sysctl with hostNetwork, which doesn't allow it", async () => {
    const onNode = await deployPodSpec({ hostname: "node1", expose: { hostNetwork: true } });
    expect(onNode).to.include({ hostNetwork: true, dnsPolicy: "ClusterFirstWithHostNet" });
    expect(onNode.securityContext).to.include({ runAsNonRoot: true });
    expect(onNode.securityContext).not.to.have.property("sysctls");
  });

  it("runs only enabled daemons, with the user's resources or default requests", async () => {
    const services = { hem: off, fireedge: off, guacd: off, oneflow: off, onegate: off };
    const limited = { oned: { resources }, sshd: { resources } };
    const pod = await deployPodSpec({ services: { ...services, ...limited } });
    expect(pod.containers.map(({ name }) => name)).to.deep.equal(["oned"]);
    for (const name of ["oned", "sshd"]) {
      expect(getPodContainer(pod, name).resources).to.deep.equal(resources);
    }
    for (const container of listPodContainers(defaultPod)) {
      expect(container.resources?.requests).to.have.all.keys("cpu", "memory");
    }
  });

  it("has only a non-fatal liveness probe for daemons with `onFailure: warn`", async () => {
    const daemons = ["hem", "fireedge", "guacd", "oneflow", "onegate"];
    const services = Object.fromEntries(daemons.map((daemon) => [daemon, { onFailure: "warn" }]));
    const pod = await deployPodSpec({ services });
    for (const daemon of daemons) {
      const container = getPodContainer(pod, daemon);
      expect(container).not.to.have.any.keys("startupProbe", "readinessProbe");
      expect(container.livenessProbe).to.deep.include({
        exec: { command: ["/usr/local/bin/healthy", daemon] },
        failureThreshold: 2_147_483_647,
      });
      const variable = { name: "OPENNEBULA_ON_FAILURE", value: "warn" };
      expect(container.env).to.deep.include(variable);
      expect(getPodContainer(defaultPod, daemon).env ?? []).not.to.deep.include(variable);
    }
  });

  it("applies the pull and scheduling inputs, and omits empty lists", async () => {
    expect(defaultPod).not.to.have.any.keys("imagePullSecrets", "affinity", "nodeSelector");
    const { scheduling = {} } = scenarios["everything"] ?? {};
    const image = { reference: "a:1", pullPolicy: "Always", pullSecrets: ["login"] } as const;
    const pod = await deployPodSpec({ image: { ...image, pullSecrets: ["login"] }, scheduling });
    expect(pod).to.deep.include({ imagePullSecrets: [{ name: "login" }], ...scheduling });
    for (const { imagePullPolicy } of listPodContainers(pod)) {
      expect(imagePullPolicy).to.equal("Always");
    }
  });

  it("selects nodes with the built image's architecture, unless the user sets one", async () => {
    const getArchitecture = async (args: Partial<OpenNebulaArgs>) =>
      (await deployPodSpec(args)).nodeSelector?.["kubernetes.io/arch"];
    const arm = { "kubernetes.io/arch": "arm64" };
    const image = { build: { skipPush: true } };
    const onArm = { build: { skipPush: true, platform: "linux/arm64/v8" } };
    const matchExpressions = [{ key: "kubernetes.io/arch", operator: "Exists" }];
    const required = { nodeSelectorTerms: [{ matchExpressions }] };
    const nodeAffinity = { requiredDuringSchedulingIgnoredDuringExecution: required };
    // The architecture of an existing image is unknown.
    expect(await getArchitecture({})).to.equal(undefined);
    expect(await getArchitecture({ image })).to.equal("amd64");
    expect(await getArchitecture({ image: onArm })).to.equal("arm64");
    expect(await getArchitecture({ image, scheduling: { nodeSelector: arm } })).to.equal("arm64");
    expect(await getArchitecture({ image, scheduling: { affinity: { nodeAffinity } } })).to.equal(
      undefined,
    );
  });

  it("sets environment variables only where needed, and none contains a secret", () => {
    const counts = listPodContainers(fullPod).map(
      ({ name, env = [] }) => [name, env.length] as const,
    );
    const { prepare = 0, ...others } = Object.fromEntries(counts.filter(([, count]) => count > 0));
    expect(prepare).to.be.above(5);
    expect(others).to.deep.equal({ oned: 8, onegate: 1 });
    expect(JSON.stringify(fullPod)).not.to.contain("canary");
  });

  it("mounts Secrets read-only, and only in the containers that need them", () => {
    const secrets = (fullPod.volumes ?? []).filter(({ secret }) => secret !== undefined);
    const listContainersMounting = (volume: string): string[] =>
      listPodContainers(fullPod)
        .filter(({ volumeMounts = [] }) =>
          volumeMounts.some(({ name, readOnly }) => name === volume && readOnly === true),
        )
        .map(({ name }) => name);
    const names = ["settings", ...secrets.map(({ name }) => name)];
    expect(
      Object.fromEntries(names.map((name) => [name, listContainersMounting(name)])),
    ).to.deep.equal({
      settings: ["prepare"],
      credentials: ["prepare", "oned"],
      "host-key": ["sshd"],
      "secret-settings": ["prepare"],
      database: ["prepare", "oned"],
    });
  });

  it("mounts the volume roots in `prepare`, and OpenNebula's paths in the daemons that act as oneadmin", async () => {
    const pod = await deployPodSpec({ storage: { datastores: {} } });
    const home = [
      "data /var/lib/one home",
      "data /var/log/one log",
      "remotes /var/lib/one/remotes",
      "datastores /var/lib/one/datastores",
      "etc /etc/one",
      "run /run",
      "tmp /tmp",
      "var-tmp /var/tmp",
    ];
    const listMounts = (name: string): string[] =>
      (getPodContainer(pod, name).volumeMounts ?? []).map((mount) =>
        [mount.name, mount.mountPath, mount.subPath].join(" ").trim(),
      );
    expect(listMounts("prepare").filter((mount) => mount.startsWith("data"))).to.deep.equal([
      "data /data",
      "datastores /datastores",
    ]);
    for (const name of ["oned", "sshd", "hem"]) {
      expect(listMounts(name), name).to.include.members(home);
    }
  });

  it("gives the daemons that users reach no whole volume, and nothing shared to write but the uploads", async () => {
    const pod = await deployPodSpec({ storage: { datastores: {} } });
    const listBroadMounts = (name: string): unknown[] =>
      (getPodContainer(pod, name).volumeMounts ?? [])
        .filter(({ subPath, readOnly }) =>
          readOnly
            ? [undefined, "home", "one"].includes(subPath)
            : !subPath?.startsWith(`private/${name}`),
        )
        .map(({ mountPath }) => mountPath);
    expect(["guacd", "oneflow", "onegate"].flatMap((name) => listBroadMounts(name))).to.deep.equal(
      [],
    );
    expect(listBroadMounts("fireedge")).to.deep.equal(["/var/tmp", "/var/tmp/sunstone"]);
    expect(getPodContainer(pod, "fireedge").volumeMounts).to.deep.include({
      name: "datastores",
      mountPath: "/var/tmp/sunstone",
      subPath: ".opennebula-kubernetes-uploads",
    });
  });
});

describe("the pod's host aliases", () => {
  it("resolve an external hostname to loopback, for load balancers without hairpin support", async () => {
    const alias = [{ ip: "127.0.0.1", hostnames: ["one.example.net"] }];
    expect((await deployPodSpec({ hostname: "one.example.net" })).hostAliases).to.deep.equal(alias);
    for (const hostname of ["auto", "192.0.2.1", "one-0.one-headless.one.svc.cluster.local"]) {
      expect(buildHostAliases(hostname), hostname).to.deep.equal([]);
    }
  });
});
