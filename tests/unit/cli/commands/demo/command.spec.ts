import { readFileSync, writeFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect } from "chai";
import { demo } from "../../../../../cli/commands/demo/command";
import { DemoFrontEnd } from "../../../../../cli/commands/demo/frontEnd";
import { MadeClusters } from "../../../../../cli/commands/demo/localCluster";
import { newKeys, simulatedFrontEnd } from "../../../../../cli/lib/simulation/manifests";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../../../../cli/lib/util/json";
import { operationOnCluster } from "../../../../support/apiStub";
import { evaluating } from "../../../../support/inProcess";
import { kubeconfigOf } from "../../../../support/operation";
import { temporaryFolder } from "../../../../support/scratch";

const place = (labels: JsonObject): JsonObject => ({
  apiVersion: "v1",
  kind: "Namespace",
  metadata: { name: "opennebula-demo", labels },
});

describe("demo", () => {
  const { operation, cluster } = operationOnCluster();

  it("touches no namespace that it didn't make, and names the cluster first", async () => {
    cluster.objects.push(place({}));
    for (const line of ["demo --image cloud/one:1", "demo --delete"]) {
      const { said } = await operation.run(line);
      expect(said).to.match(/namespace opennebula-demo that this command didn't make/);
    }
    expect(cluster.requests.filter((request) => !request.startsWith("GET "))).to.deep.equal([]);
  });

  it("refuses another version than the one that is there", async () => {
    cluster.objects.push(place({ "opennebula-kubernetes/demo": "yes" }));
    const [name, namespace] = ["opennebula", "opennebula-demo"];
    const labels = { "app.kubernetes.io/version": "7.4" };
    cluster.objects.push({
      ...{ apiVersion: "apps/v1", kind: "StatefulSet" },
      metadata: { name, namespace, labels },
    });
    const { said } = await operation.run("demo --opennebula 7.2");
    expect(said).to.match(/there already, with OpenNebula 7\.4 .* first run .* demo --delete/);
  });

  it("says in one line why a pod doesn't start", async () => {
    const name = "oned";
    const lastState = {
      terminated: {
        exitCode: 255,
        message: "a log\nof many lines\nCould not start the Hook Manager\n\n",
      },
    };
    const state = { waiting: { reason: "CrashLoopBackOff", message: "back-off 10s" } };
    cluster.objects.push({
      ...{ apiVersion: "v1", kind: "Pod" },
      metadata: { name: "opennebula-0", namespace: "opennebula-demo" },
      status: { containerStatuses: [{ name, state, lastState }] },
    });
    const said: string[] = [];
    const frontEnd = new DemoFrontEnd(await cluster.api(), (text) => said.push(text));
    const outcome = await frontEnd.started(1).catch(String);
    expect(outcome).to.match(/Sunstone isn't up after 1 s; kubectl describe pod/);
    expect(said).to.deep.equal(["oned: Could not start the Hook Manager"]);
  });

  it("deletes nothing that others have in its namespace", async () => {
    cluster.objects.push(place({ "opennebula-kubernetes/demo": "yes" }));
    const metadata = { name: "shop", namespace: "opennebula-demo" };
    cluster.objects.push({ apiVersion: "apps/v1", kind: "Deployment", metadata });
    expect((await operation.run("demo --delete")).said).to.contain(
      "also has Deployment shop, which",
    );
    expect(cluster.requests.some((request) => request.startsWith("DELETE"))).to.equal(false);
  });

  it("has nothing to delete where there is no demo", async () => {
    expect(await operation.run("demo --delete")).to.include({ code: 0 });
    expect(cluster.requests.some((request) => request.startsWith("DELETE"))).to.equal(false);
  });
});

describe("A simulated front-end", () => {
  it("needs no volume, and no driver that reaches anything", async () => {
    const args = {
      ...{ version: "7.4.0", namespace: "trial", image: { reference: "cloud/one:1" } },
      credentials: { oneadminPassword: "a-password-1", ...newKeys() },
    };
    const objects = await simulatedFrontEnd("one", args, evaluating());
    expect(JSON.stringify(objects)).not.to.match(/placeholder-for|PersistentVolumeClaim/);
    const set = objects.at(-1);
    expect(set).to.include({ kind: "StatefulSet" });
    expect(objectAt(set, "spec")).not.to.have.property("volumeClaimTemplates");
    const containers = objectsAt(set, "spec", "template", "spec", "initContainers");
    const prepare = containers.find((one) => textAt(one, "name") === "prepare");
    expect(objectsAt(prepare, "env")).to.deep.include({
      name: "OPENNEBULA_SIMULATION",
      value: "yes",
    });
  });
});

describe("Clusters for the demo", () => {
  const { cluster, operation } = operationOnCluster();
  let [home, made, calls] = ["", new MadeClusters({}), (): string[] => []];
  const path = process.env["PATH"] ?? "";
  const removed = () =>
    operation.look(demo, { provider: {}, resources: [], images: [] }, "--delete");

  // It keeps its clusters' names in a file, and gives each the kubeconfig of the test's cluster.
  beforeEach(() => {
    const bin = temporaryFolder();
    home = temporaryFolder();
    const kind = join(bin, "kind");
    const script = `#!/bin/bash
cd "${bin}" && echo "$1" >>calls && touch clusters
case $1 in
  get) cat clusters ;;
  delete) sed -i "/^$4$/d" clusters ;;
  create)
    [ ! -e full ] || { printf 'X Exiting: the disk is full\\n\\n* Suggestion: wait\\n╭──╮\\n│ us │\\n╰──╯\\n' >&2; exit 1; }
    echo "$4" >>clusters
    cp '${join(bin, "login")}' "$KUBECONFIG" ;;
esac
`;
    writeFileSync(kind, script, { mode: 0o755 });
    writeFileSync(join(bin, "login"), kubeconfigOf(cluster.address));
    process.env["PATH"] = [bin, path].join(delimiter);
    operation.env["XDG_CONFIG_HOME"] = home;
    made = new MadeClusters({ ...process.env, XDG_CONFIG_HOME: home });
    calls = () => readFileSync(join(bin, "calls"), "utf8").trim().split("\n");
  });
  afterEach(() => {
    process.env["PATH"] = path;
  });

  it("are made and deleted with a name and a kubeconfig of their own", async () => {
    expect(made.maker).to.equal("kind");
    const one = await made.make("kind");
    expect(one.name).to.match(/^opennebula-demo-[0-9a-f]{8}$/);
    expect(made.existing).to.deep.equal(one);
    expect((await removed()).text).to.match(/cluster that kind had made/);
    expect(made.existing).to.equal(undefined);
    expect(calls().filter((call) => call !== "get")).to.deep.equal(["create", "delete"]);
  });

  it("stay if they were made by somebody else, or can't be made", async () => {
    writeFileSync(join(process.env["PATH"]?.split(delimiter)[0] ?? "", "full"), "");
    expect(await made.make("kind").catch(String)).to.match(/the disk is full$/);
    expect(made.existing).to.equal(undefined);
    expect(calls()).to.deep.equal(["create", "get"]);
  });

  it("stay if others use them by now", async () => {
    await made.make("kind");
    const metadata = { name: "shop-0", namespace: "shop" };
    cluster.objects.push({ apiVersion: "v1", kind: "Pod", metadata });
    expect((await removed()).text).to.match(
      /stays, since others use it \(shop\); kind delete cluster --name /,
    );
    // Until tonight, this one has no pod.
    const report = { name: "report", namespace: "shop" };
    cluster.objects.splice(0, 1, { apiVersion: "batch/v1", kind: "CronJob", metadata: report });
    expect((await removed()).text).to.contain("stays, since others use it (shop)");
    expect(calls()).not.to.include("delete");
  });

  it("stay if others have something in the demo's own namespace", async () => {
    await made.make("kind");
    const metadata = { name: "shop", namespace: "opennebula-demo" };
    cluster.objects.push({ apiVersion: "apps/v1", kind: "Deployment", metadata });
    expect((await removed()).text).to.contain("also has Deployment shop, which");
    expect(calls()).not.to.include("delete");
  });

  it("stay if somebody wants to keep a volume there", async () => {
    await made.make("kind");
    const claimRef = { name: "orders", namespace: "shop" };
    const spec = { persistentVolumeReclaimPolicy: "Retain", claimRef };
    const metadata = { name: "pv1" };
    cluster.objects.push({ apiVersion: "v1", kind: "PersistentVolume", metadata, spec });
    expect((await removed()).text).to.match(/others use it \(a kept volume of shop\)/);
    expect(calls()).not.to.include("delete");
  });

  it("stay if a command in another terminal is making them", async () => {
    const one = await made.make("kind");
    writeFileSync(one.kubeconfig, "");
    writeFileSync(`${one.kubeconfig}.process`, String(process.pid));
    expect((await removed()).text).to.match(/Another `demo` is making its cluster/);
    expect(calls()).not.to.include("delete");
  });

  it("aren't made where a kubeconfig can't be read", async () => {
    operation.write("kubeconfig", "users: [");
    const { said } = await operation.run("demo");
    expect(said).to.match(/kubeconfig can't be read as a kubeconfig/);
  });

  it("take one of the commands that can make them", async () => {
    process.env["PATH"] = home;
    operation.env["KUBECONFIG"] = "/nowhere";
    expect((await operation.run("demo")).said).to.contain(
      "Install kind (https://kind.sigs.k8s.io)",
    );
  });

  it("are deleted by their own command if they don't answer", async () => {
    await made.make("kind");
    cluster.stop();
    expect((await removed()).text).to.match(
      /doesn't answer .*; start it, or delete it with kind delete cluster --name opennebula-demo-/,
    );
    expect(calls()).not.to.include("delete");
  });

  it("are deleted if a demo was stopped while it made one", async () => {
    const one = await made.make("kind");
    writeFileSync(one.kubeconfig, "");
    cluster.stop();
    expect(await removed()).to.include({ code: 0 });
    expect(calls()).to.include("delete");
  });
});
