import type { EngineEvent } from "@pulumi/pulumi/automation";
import { expect } from "chai";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { componentType } from "../../../../../components/util";
import { buildFrontEndStatefulSet, buildKubeObject } from "../../../../support/cli/desiredState";
import {
  buildStepStartEvent,
  buildStepDoneEvent,
  buildDiagnosticEvent,
  buildStepUrn,
} from "../../../../support/cli/engineEvents";
import { buildConfigMapStepEvent } from "../../../../support/cli/fakePulumiCli";
import { useCliWithFakeCluster } from "../../../../support/kubernetes/fakeApiServer";

const component = { type: componentType, name: "one" };
const statefulSet = { type: "kubernetes:apps/v1:StatefulSet", name: "one", frontEnd: "one" };
const stateResources: JsonObject[] = [
  { type: componentType, urn: buildStepUrn(component) },
  { type: statefulSet.type, urn: buildStepUrn(statefulSet), inputs: buildFrontEndStatefulSet() },
];

const [utc, cet] = ["UTC", "CET"].map((value) =>
  buildFrontEndStatefulSet({ containers: [{ name: "oned", env: [{ name: "TZ", value }] }] }),
);
const pods = buildStepStartEvent({
  ...statefulSet,
  op: "update",
  planning: true,
  inputs: [utc, cet],
});

describe("up and preview", () => {
  const { operation, cluster } = useCliWithFakeCluster();
  const { pulumi } = operation;

  beforeEach(() => {
    pulumi.backends["https://cloud"] = { dev: { resources: stateResources } };
    pulumi.commands.length = 0;
    pulumi.output = "";
    for (const command of ["preview", "up"]) Reflect.deleteProperty(pulumi.exitCodes, command);
    setEvents(
      [buildConfigMapStepEvent("update", true)],
      [buildConfigMapStepEvent("update", false), buildStepDoneEvent(change)],
    );
    cluster.objects.push(
      buildFrontEndStatefulSet(),
      buildKubeObject("PersistentVolumeClaim", "data-one-0"),
    );
  });

  const change = { op: "update", type: "kubernetes:core/v1:ConfigMap", name: "sample" } as const;

  function setEvents(preview: readonly EngineEvent[], up: readonly EngineEvent[] = []): void {
    Object.assign(pulumi.events, { preview, up });
  }

  it("prints the plan, then runs the update", async () => {
    const { code, log: output } = await operation.run("up --yes");
    expect(code, output).to.equal(0);
    expect(output).to.match(/Other resources:\n {2}- ConfigMap sample /);
    expect(pulumi.commands).to.deep.equal([
      "preview --stack dev",
      "up --stack dev --yes --skip-preview",
    ]);
  });

  it("skips the update if the preview shows no changes, unless --event-log is set", async () => {
    setEvents([buildConfigMapStepEvent("same", true)]);
    const { code, log: output } = await operation.run("up --yes");
    expect([code, pulumi.commands]).to.deep.equal([0, ["preview --stack dev"]]);
    expect(output).to.contain("No changes.");
    await operation.run("up --yes --event-log log");
    expect(pulumi.commands.at(-1)).to.equal("up --stack dev --event-log log --yes --skip-preview");
  });

  it("checks node capacity from the preview's events, without evaluating the program again", async () => {
    const containers = [{ name: "oned", resources: { requests: { cpu: "500" } } }];
    const desired = buildFrontEndStatefulSet({ containers });
    setEvents([
      buildStepStartEvent({
        ...statefulSet,
        op: "update",
        planning: true,
        inputs: [buildFrontEndStatefulSet(), desired],
      }),
    ]);
    const status = { allocatable: { cpu: "2", memory: "4Gi", pods: "100" } };
    cluster.objects.push(buildKubeObject("Node", "a", { status }));
    const { log: output } = await operation.run("up --yes");
    expect(output).to.match(/Warning: .*one-0.*500 CPU/);
  });

  it("names an input that an interrupted update has changed until an update succeeds", async () => {
    const services = { onegate: { enabled: false } };
    const inputs = [
      { timeZone: "UTC", services },
      { timeZone: "CET", services },
    ] as const;
    setEvents([buildStepStartEvent({ ...component, op: "update", planning: true, inputs }), pods]);
    pulumi.exitCodes["up"] = 1;
    await operation.run("up --yes");
    // The state already has the new inputs.
    setEvents([
      buildStepStartEvent({
        ...component,
        op: "same",
        planning: true,
        inputs: [inputs[1], inputs[1]],
      }),
      pods,
    ]);
    const reason = "because `timeZone` changes. API, Sunstone and SSH are down";
    expect((await operation.run("up --yes")).log).to.contain(reason);
    await operation.run("up --yes --skip-preview");
    expect((await operation.run("preview")).text).to.contain("because `timeZone` changes");
    Reflect.deleteProperty(pulumi.exitCodes, "up");
    await operation.run("up --yes");
    expect((await operation.run("preview")).text).to.contain("(env of");
  });

  it("runs the update if only outputs change", async () => {
    const stack = { op: "same", type: "pulumi:pulumi:Stack", name: "dev" } as const;
    setEvents([
      buildStepDoneEvent({ ...stack, planning: true, outputs: [{ url: "a" }, { url: "b" }] }),
    ]);
    const { log: output } = await operation.run("up --yes");
    expect(output).to.contain("No resource changes, only the output url.");
    expect(pulumi.commands).to.have.length(2);
  });

  it("skips the update if only volatile outputs change, such as lastBackup", async () => {
    const backups = [{ lastBackup: { time: "1" } }, { lastBackup: { time: "2" } }] as const;
    const stack = { op: "same", type: "pulumi:pulumi:Stack", name: "dev", planning: true } as const;
    const componentEvent = buildStepDoneEvent({
      ...component,
      op: "same",
      planning: true,
      outputs: backups,
    });
    setEvents([componentEvent, buildStepDoneEvent({ ...stack, outputs: backups })]);
    expect((await operation.run("up --yes")).log).to.contain("No changes.");
    expect(pulumi.commands).to.deep.equal(["preview --stack dev"]);
    const changed = { lastBackup: { time: "2" }, note: "new" };
    setEvents([componentEvent, buildStepDoneEvent({ ...stack, outputs: [backups[0], changed] })]);
    const { log: output } = await operation.run("up --yes");
    expect(output).to.contain("No resource changes, only the output note.");
  });

  it("estimates the downtime from the last measured restart", async () => {
    const inputs = [{ timeZone: "UTC" }, { timeZone: "CET" }] as const;
    setEvents([buildStepStartEvent({ ...component, op: "update", planning: true, inputs }), pods]);
    pulumi.tags["opennebula-kubernetes:restarts"] = "one=54";
    expect((await operation.run("preview")).text).to.contain("are down for about 60 s");
    Reflect.deleteProperty(pulumi.tags, "opennebula-kubernetes:restarts");
    expect((await operation.run("preview")).text).to.contain("are down for about 20 s");
  });

  it("doesn't give a change of replicas that had no effect as the restart reason", async () => {
    const inputs = [
      { timeZone: "UTC", replicas: 3 },
      { timeZone: "CET", replicas: 1 },
    ] as const;
    setEvents([buildStepStartEvent({ ...component, op: "update", planning: true, inputs }), pods]);
    const { log: output } = await operation.run("up --yes");
    expect(output).to.contain("restarts because `timeZone` changes.");
  });

  it("returns the exit code and the error of a failed preview", async () => {
    pulumi.exitCodes["preview"] = 4;
    pulumi.output = "Previewing update (dev):\n\nerror: the program is wrong\n";
    const failed = await operation.run("up --yes");
    expect(failed.code).to.equal(4);
    expect(failed.log).to.contain("\nerror: the program is wrong").and.not.contain("Previewing");
    pulumi.output =
      "error: getting stack configuration: get stack secrets manager: incorrect passphrase";
    expect((await operation.run("up --yes")).log).to.contain("Correct PULUMI_CONFIG_PASSPHRASE.");
    setEvents([
      buildDiagnosticEvent("error", "one: hostname is wrong"),
      buildDiagnosticEvent("error", "preview failed"),
    ]);
    const { log: output } = await operation.run("up --yes");
    expect(output.split("\n").slice(1)).to.deep.equal(["Error: one: hostname is wrong"]);
    expect(pulumi.commands.every((line) => line.startsWith("preview"))).to.equal(true);
  });

  it("prints no partial plan if the preview fails", async () => {
    pulumi.exitCodes["preview"] = 1;
    expect(await operation.run("preview")).to.include({ text: "", code: 1 });
  });

  it("prints the plan if preview --expect-no-changes fails", async () => {
    pulumi.exitCodes["preview"] = 1;
    pulumi.output = "error: no changes were expected but changes were proposed\n";
    const { text, code } = await operation.run("preview --expect-no-changes");
    expect(code).to.equal(1);
    expect(text).to.contain("ConfigMap sample");
  });

  for (const line of ["up --yes --json", "preview --json", "up --yes --json --skip-preview"]) {
    it(`runs "${line}" with Pulumi's native output`, async () => {
      expect((await operation.run(line)).code).to.equal(0);
      const [command = "", ...options] = line.split(" ");
      expect(pulumi.commands.at(-1)).to.equal([command, "--stack dev", ...options].join(" "));
    });
  }

  describe("front-end deletion guard", () => {
    const deletions = [component, statefulSet].map((resource) =>
      buildStepStartEvent({
        ...resource,
        op: "delete",
        planning: true,
        inputs: [buildFrontEndStatefulSet()],
      }),
    );
    const buildCreation = (name: string) =>
      buildStepStartEvent({ ...component, name, op: "create", planning: true });

    for (const [title, events, expected] of [
      ["rejects removing a front-end from the program", deletions, "no longer declares one."],
      [
        "rejects renaming a front-end",
        [buildCreation("two"), ...deletions],
        "declares two instead of one.",
      ],
    ] as const) {
      it(title, async () => {
        setEvents(events);
        for (const line of ["up --yes", "up --yes --skip-preview", "up --yes --json"]) {
          const { log: output } = await operation.run(line);
          expect(output, line).to.contain("UsageError: `up` doesn't delete a running front-end");
          expect(output)
            .to.contain(expected)
            .and.contain(`--target ${buildStepUrn(component)} --target-dependents`);
        }
        expect(pulumi.commands.filter((line) => line.startsWith("up"))).to.deep.equal([]);
        const { code, log: output } = await operation.run("preview");
        expect(code).to.equal(0);
        expect(output).to.contain("`up` will reject this change: `up` doesn't delete");
      });
    }

    it("prints Pulumi's rejection with --skip-preview, although the hidden preview had it too", async () => {
      const rejection = [buildDiagnosticEvent("error", "it is protected")];
      setEvents(rejection, rejection);
      Object.assign(pulumi.exitCodes, { preview: 1, up: 1 });
      expect((await operation.run("up --yes --skip-preview")).log).to.contain("it is protected");
    });

    it("allows the deletion if the StatefulSet is already gone", async () => {
      setEvents(deletions);
      cluster.objects.splice(0, 1);
      expect((await operation.run("up --yes")).code).to.equal(0);
      expect(pulumi.commands.at(-1)).to.equal("up --stack dev --yes --skip-preview");
    });
  });

  it("removes the temporary stack after previewing a stack that doesn't exist", async () => {
    pulumi.backends["https://cloud"] = { live: {} };
    pulumi.selected = "live";
    expect((await operation.run("preview --stack new")).code).to.equal(0);
    pulumi.selected = undefined;
    expect(Object.keys(pulumi.backends["https://cloud"])).to.deep.equal(["live"]);
  });

  it("creates a stack for pulumi config set, but not for other Pulumi commands", async () => {
    pulumi.backends["https://cloud"] = {};
    await operation.run("pulumi stack output --stack new");
    expect(Object.keys(pulumi.backends["https://cloud"])).to.deep.equal([]);
    const line = "config set --stack new a b";
    expect((await operation.run(`pulumi ${line}`)).code).to.equal(0);
    expect(pulumi.commands.slice(-2)).to.deep.equal(["stack select --create new", line]);
  });
});
