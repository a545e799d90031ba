import { expect } from "chai";
import {
  buildCloneManifests,
  buildCurrentArgs,
  buildUpgradedArgs,
  withDatabasePassword,
} from "../../../../../cli/commands/upgradeTwin/manifests";
import type { UpgradeTarget } from "../../../../../cli/commands/upgradeTwin/targets";
import { isFrontEnd } from "../../../../../cli/lib/kubernetes/frontEnd";
import { getKind } from "../../../../../cli/lib/kubernetes/objects";
import {
  generateSshKeys,
  renderSimulation,
  withPodSpec,
} from "../../../../../cli/lib/temporary/simulation";
import {
  type JsonObject,
  getObject,
  getObjects,
  getString,
} from "../../../../../cli/lib/util/json";
import { createInProcessRunner } from "../../../../support/pulumi/evaluateInProcess";

const args = {
  settings: [{ file: "/etc/one/oned.conf", path: "LOG/DEBUG_LEVEL", value: "2" }],
  hypervisors: [{ name: "kvm1.example.net" }],
  recovery: {},
  backup: {},
  database: { host: "db.example.net", existingSecret: "login" },
  storage: { size: "200Gi", storageClass: "fast" },
  timeZone: "Europe/Berlin",
};
const running = { version: "7.2.0", image: "cloud/one:7.2.0" };
const target: UpgradeTarget = {
  name: "one",
  namespace: "cloud",
  args,
  verification: {},
  running,
  declared: {
    version: "7.4.0",
    image: "cloud/one:7.4.0",
    pullSecrets: ["registry"],
  },
};

describe("clone manifests", () => {
  let all: JsonObject[];
  let pod: JsonObject;
  const identity = {
    namespace: "one-twin-1",
    credentials: { oneadminPassword: "a-password-1", ...generateSshKeys() },
  };
  const options = { stage: "after", image: "cloud/one:7.4.0", isCutOff: true } as const;
  const findInitContainer = (name: string): JsonObject | undefined =>
    getObjects(pod, "initContainers").find((container) => container["name"] === name);

  before(async () => {
    const objects = await renderSimulation(
      "one",
      buildUpgradedArgs(target, identity, []),
      createInProcessRunner(),
    );
    all = buildCloneManifests(objects, options).map((object) =>
      withDatabasePassword(object, "a-password-2"),
    );
    pod = getObject(all.find(isFrontEnd), "spec", "template", "spec");
  });

  it("refer to nothing outside the clone's namespace", () => {
    const text = JSON.stringify(all);
    expect(text).not.to.match(/example\.net|placeholder-for|"cloud"/);
    expect(all.map(getKind).filter((kind) => /Job|Ingress|Role|Policy/.test(kind))).to.deep.equal(
      [],
    );
  });

  it("include every Secret that the pod mounts", () => {
    const mounted = getObjects(pod, "volumes").flatMap(
      (volume) => getString(volume, "secret", "secretName") ?? [],
    );
    expect(mounted).not.to.deep.equal([]);
    expect(all.map((object) => getString(object, "metadata", "name"))).to.include.members(mounted);
  });

  it("disable the network before any other container runs, and simulate the drivers", () => {
    const names = getObjects(pod, "initContainers").map((container) =>
      getString(container, "name"),
    );
    expect(names.slice(0, 4)).to.deep.equal(["cut-off", "server", "twin", "prepare"]);
    expect(getObjects(findInitContainer("prepare"), "env")).to.deep.include({
      name: "OPENNEBULA_SIMULATION",
      value: "twin",
    });
    expect(
      getObject(findInitContainer("cut-off"), "securityContext", "capabilities"),
    ).to.deep.equal({
      drop: ["ALL"],
      add: ["NET_ADMIN"],
    });
  });

  it("run the database as a sidecar, so that it needs no network", () => {
    const hosts = getObjects(pod, "containers").flatMap((container) =>
      getObjects(container, "env").filter(({ name }) => name === "OPENNEBULA_DB_HOST"),
    );
    expect(hosts).to.deep.equal([{ name: "OPENNEBULA_DB_HOST", value: "127.0.0.1" }]);
    const volumes = getObjects(pod, "volumes").map(({ name }) => name);
    const mounts = ["server", "twin"].flatMap((name) =>
      getObjects(findInitContainer(name), "volumeMounts").map((mount) => mount["name"]),
    );
    const passwords = all
      .map((object) => getString(object, "stringData", "password"))
      .filter(Boolean);
    expect(passwords).to.deep.equal(["a-password-2", "a-password-2"]);
    expect(JSON.stringify(all)).to.contain("PASSWORD('a-password-2')");
    expect(volumes).to.include.members(mounts);
    expect(new Set(volumes).size).to.equal(volumes.length);
  });

  it("can't be built from a front-end without its prepare container", () => {
    const frontEnd = withPodSpec(all.find(isFrontEnd) ?? {}, { initContainers: [] });
    expect(() => buildCloneManifests([frontEnd], options)).to.throw(
      "init container prepare is missing",
    );
  });

  it("request minimal CPU and the default storage size", () => {
    const requests = getObjects(pod, "containers").map((container) =>
      getString(container, "resources", "requests", "cpu"),
    );
    expect([...new Set(requests)]).to.deep.equal(["10m"]);
    const [pvcTemplate] = getObjects(all.find(isFrontEnd), "spec", "volumeClaimTemplates");
    expect(getString(pvcTemplate, "spec", "resources", "requests", "storage")).to.equal("20Gi");
  });

  it("use the front-end's image pull Secrets", () => {
    expect(pod["imagePullSecrets"]).to.deep.equal([{ name: "registry" }]);
  });

  it("omit the hem and guacd containers", () => {
    const names = getObjects(pod, "containers").map(({ name }) => name);
    expect(names).to.include("fireedge").and.not.to.include.members(["hem", "guacd"]);
  });

  it("start from the running release, without the settings for the new release", () => {
    const current = buildCurrentArgs(target, running, identity);
    expect(current).to.deep.include({ version: "7.2.0", timeZone: "Europe/Berlin" });
    expect(current).not.to.have.any.keys("settings", "hypervisors", "recovery", "backup");
    expect(current.storage).to.deep.equal({ retain: false, storageClass: "fast" });
  });
});
