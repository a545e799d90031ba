import { expect } from "chai";
import { formerArgs, nextArgs } from "../../../../../../cli/commands/twin/clone/args";
import {
  twinObjects,
  withDatabasePassword,
} from "../../../../../../cli/commands/twin/clone/manifests";
import type { Subject } from "../../../../../../cli/commands/twin/context";
import { isFrontEnd } from "../../../../../../cli/lib/kubernetes/frontEndLabels";
import { kindOf } from "../../../../../../cli/lib/kubernetes/objectMeta";
import { newKeys, simulatedObjects } from "../../../../../../cli/lib/simulation/manifests";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../../../../cli/lib/util/json";
import { evaluating } from "../../../../../support/inProcess";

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
const subject: Subject = {
  ...{ name: "one", namespace: "cloud", args, verification: {}, running },
  declared: { version: "7.4.0", image: "cloud/one:7.4.0", pullSecrets: ["registry"] },
};

describe("The objects of a twin", () => {
  let all: JsonObject[];
  let pod: JsonObject;
  const home = {
    namespace: "one-twin-1",
    credentials: { oneadminPassword: "a-password-1", ...newKeys() },
  };
  const shape = { stage: "after", image: "cloud/one:7.4.0", isCutOff: true } as const;
  const container = (name: string): JsonObject | undefined =>
    objectsAt(pod, "initContainers").find((one) => one["name"] === name);

  before(async () => {
    const objects = await simulatedObjects("one", nextArgs(subject, home, []), evaluating());
    all = twinObjects(objects, shape).map((object) => withDatabasePassword(object, "a-password-2"));
    pod = objectAt(all.find(isFrontEnd), "spec", "template", "spec");
  });

  it("know nothing outside of their namespace", () => {
    const text = JSON.stringify(all);
    expect(text).not.to.match(/example\.net|placeholder-for|"cloud"/);
    expect(all.map(kindOf).filter((kind) => /Job|Ingress|Role|Policy/.test(kind))).to.deep.equal(
      [],
    );
  });

  it("cut the pod off before anything else runs in it, and simulate its drivers", () => {
    const names = objectsAt(pod, "initContainers").map((one) => textAt(one, "name"));
    expect(names.slice(0, 5)).to.deep.equal(["cut-off", "server", "check", "twin", "prepare"]);
    expect(objectsAt(container("prepare"), "env")).to.deep.include({
      name: "OPENNEBULA_SIMULATION",
      value: "twin",
    });
    expect(objectAt(container("cut-off"), "securityContext", "capabilities")).to.deep.equal({
      ...{ drop: ["ALL"], add: ["NET_ADMIN"] },
    });
  });

  it("have the database in the same pod, where it needs no network", () => {
    const hosts = objectsAt(pod, "containers").flatMap((one) =>
      objectsAt(one, "env").filter(({ name }) => name === "OPENNEBULA_DB_HOST"),
    );
    expect(hosts).to.deep.equal([{ name: "OPENNEBULA_DB_HOST", value: "127.0.0.1" }]);
    const volumes = objectsAt(pod, "volumes").map(({ name }) => name);
    const mounts = ["server", "twin"].flatMap((name) =>
      objectsAt(container(name), "volumeMounts").map((mount) => mount["name"]),
    );
    const logins = all.map((one) => textAt(one, "stringData", "password")).filter(Boolean);
    expect(logins).to.deep.equal(["a-password-2", "a-password-2"]);
    expect(JSON.stringify(all)).to.contain("PASSWORD('a-password-2')");
    expect(volumes).to.include.members(mounts);
    expect(new Set(volumes).size).to.equal(volumes.length);
  });

  it("take no room that the front-end itself needs", () => {
    const requests = objectsAt(pod, "containers").map((one) =>
      textAt(one, "resources", "requests", "cpu"),
    );
    expect([...new Set(requests)]).to.deep.equal(["10m"]);
    const [claim] = objectsAt(all.find(isFrontEnd), "spec", "volumeClaimTemplates");
    expect(textAt(claim, "spec", "resources", "requests", "storage")).to.equal("20Gi");
  });

  it("get their images as the front-end does", () => {
    expect(pod["imagePullSecrets"]).to.deep.equal([{ name: "registry" }]);
  });

  it("run neither hooks nor consoles", () => {
    const names = objectsAt(pod, "containers").map(({ name }) => name);
    expect(names).to.include("fireedge").and.not.to.include.members(["hem", "guacd"]);
  });

  it("begin with the release that runs, without the settings for the next one", () => {
    const former = formerArgs(subject, running, home);
    expect(former).to.deep.include({ version: "7.2.0", timeZone: "Europe/Berlin" });
    expect(former).not.to.have.any.keys("settings", "hypervisors", "recovery", "backup");
    expect(former["storage"]).to.deep.equal({ retain: false, storageClass: "fast" });
  });
});
