import type { EngineEvent } from "@pulumi/pulumi/automation";
import { expect } from "chai";
import type { JsonObject } from "../../../../../cli/lib/util/json";
import { componentType } from "../../../../../components/util";
import { operationOnCluster } from "../../../../support/apiStub";
import { frontEndOf, objectOf } from "../../../../support/declaredStack";
import { begins, ends, says, urnOf } from "../../../../support/engineEvents";
import { changeOf } from "../../../../support/pulumiStub";

const one = { type: componentType, name: "one" };
const set = { type: "kubernetes:apps/v1:StatefulSet", name: "one", frontEnd: "one" };
const recorded: JsonObject[] = [
  { type: componentType, urn: urnOf(one) },
  { type: set.type, urn: urnOf(set), inputs: frontEndOf() },
];

const [utc, cet] = ["UTC", "CET"].map((value) =>
  frontEndOf({ containers: [{ name: "oned", env: [{ name: "TZ", value }] }] }),
);
const pods = begins({ ...set, op: "update", planning: true, inputs: [utc, cet] });

describe("what up and preview say and do", () => {
  const { operation, cluster } = operationOnCluster();
  const { pulumi } = operation;

  beforeEach(() => {
    pulumi.backends["https://cloud"] = { dev: { resources: recorded } };
    pulumi.ran.length = 0;
    pulumi.output = "";
    for (const command of ["preview", "up"]) Reflect.deleteProperty(pulumi.codes, command);
    told([changeOf("update", true)], [changeOf("update", false), ends(change)]);
    cluster.objects.push(frontEndOf(), objectOf("PersistentVolumeClaim", "data-one-0"));
  });

  const change = { op: "update", type: "kubernetes:core/v1:ConfigMap", name: "sample" } as const;

  function told(preview: readonly EngineEvent[], up: readonly EngineEvent[] = []): void {
    Object.assign(pulumi.events, { preview, up });
  }

  it("shows the plan before the update, and the end after it", async () => {
    const { code, said } = await operation.run("up --yes");
    expect(code, said).to.equal(0);
    expect(said).to.match(/Beside the front-end:\n {2}- ConfigMap sample changes in place/);
    expect(pulumi.ran).to.deep.equal([
      "preview --stack dev",
      "up --stack dev --yes --skip-preview",
    ]);
  });

  it("ends with a preview that shows no change, unless a script reads the log of the update", async () => {
    told([changeOf("same", true)]);
    const { code, said } = await operation.run("up --yes");
    expect([code, pulumi.ran]).to.deep.equal([0, ["preview --stack dev"]]);
    expect(said).to.contain("Nothing changes.");
    await operation.run("up --yes --event-log log");
    expect(pulumi.ran.at(-1)).to.equal("up --stack dev --event-log log --yes --skip-preview");
  });

  it("looks for room in what the preview told, and doesn't run the program once more", async () => {
    const containers = [{ name: "oned", resources: { requests: { cpu: "500" } } }];
    const wanted = frontEndOf({ containers });
    told([begins({ ...set, op: "update", planning: true, inputs: [frontEndOf(), wanted] })]);
    const status = { allocatable: { cpu: "2", memory: "4Gi", pods: "100" } };
    cluster.objects.push(objectOf("Node", "a", { status }));
    const { said } = await operation.run("up --yes");
    expect(said).to.contain("Warning: no node has room for the pod one-0, which asks for 500 CPU");
  });

  it("names a setting again that an interrupted update has changed", async () => {
    const services = { onegate: { enabled: false } };
    const inputs = [
      { timeZone: "UTC", services },
      { timeZone: "CET", services },
    ] as const;
    told([begins({ ...one, op: "update", planning: true, inputs }), pods]);
    pulumi.codes["up"] = 1;
    await operation.run("up --yes");
    // The state has the new arguments now.
    told([begins({ ...one, op: "same", planning: true, inputs: [inputs[1], inputs[1]] }), pods]);
    const words = "because `timeZone` changes: API, Sunstone and SSH are down";
    expect((await operation.run("up --yes")).said).to.contain(words);
    await operation.run("up --yes --skip-preview");
    expect((await operation.run("preview")).text).to.contain("because `timeZone` changes");
    Reflect.deleteProperty(pulumi.codes, "up");
    await operation.run("up --yes");
    expect((await operation.run("preview")).text).to.contain("its specification changes (env of");
  });

  it("updates what only outputs change", async () => {
    const stack = { op: "same", type: "pulumi:pulumi:Stack", name: "dev" } as const;
    told([ends({ ...stack, planning: true, outputs: [{ url: "a" }, { url: "b" }] })]);
    const { said } = await operation.run("up --yes");
    expect(said).to.contain("No resource changes, only the output url.");
    expect(pulumi.ran).to.have.length(2);
  });

  it("ends with the preview if only the cluster has something new to tell, such as a backup", async () => {
    const backups = [{ lastBackup: { time: "1" } }, { lastBackup: { time: "2" } }] as const;
    const stack = { op: "same", type: "pulumi:pulumi:Stack", name: "dev", planning: true } as const;
    const seen = ends({ ...one, op: "same", planning: true, outputs: backups });
    told([seen, ends({ ...stack, outputs: backups })]);
    expect((await operation.run("up --yes")).said).to.contain("Nothing changes.");
    expect(pulumi.ran).to.deep.equal(["preview --stack dev"]);
    const own = { lastBackup: { time: "2" }, note: "new" };
    told([seen, ends({ ...stack, outputs: [backups[0], own] })]);
    const { said } = await operation.run("up --yes");
    expect(said).to.contain("No resource changes, only the output note.");
  });

  it("says how long the last restart took in this cluster", async () => {
    const inputs = [{ timeZone: "UTC" }, { timeZone: "CET" }] as const;
    told([begins({ ...one, op: "update", planning: true, inputs }), pods]);
    pulumi.tags["opennebula-kubernetes:restarts"] = "one=54";
    expect((await operation.run("preview")).text).to.contain("are down for about 60 s");
    Reflect.deleteProperty(pulumi.tags, "opennebula-kubernetes:restarts");
    expect((await operation.run("preview")).text).to.contain("are down for about 20 s");
  });

  it("names no number of pods that stays after an interrupted update", async () => {
    const inputs = [
      { timeZone: "UTC", replicas: 3 },
      { timeZone: "CET", replicas: 1 },
    ] as const;
    told([begins({ ...one, op: "update", planning: true, inputs }), pods]);
    const { said } = await operation.run("up --yes");
    expect(said).to.contain("restarts because `timeZone` changes:");
  });

  it("ends with Pulumi's exit code, and says why", async () => {
    pulumi.codes["preview"] = 4;
    pulumi.output = "Previewing update (dev):\n\nerror: the program is wrong\n";
    const failed = await operation.run("up --yes");
    expect(failed.code).to.equal(4);
    expect(failed.said).to.contain("\nerror: the program is wrong").and.not.contain("Previewing");
    pulumi.output =
      "error: getting stack configuration: get stack secrets manager: incorrect passphrase";
    expect((await operation.run("up --yes")).said).to.contain("correct PULUMI_CONFIG_PASSPHRASE.");
    told([says("error", "one: hostname is wrong"), says("error", "preview failed")]);
    const { said } = await operation.run("up --yes");
    expect(said.split("\n").slice(1)).to.deep.equal(["Error: one: hostname is wrong"]);
    expect(pulumi.ran.every((line) => line.startsWith("preview"))).to.equal(true);
  });

  it("shows the plan also where somebody expected no changes", async () => {
    pulumi.codes["preview"] = 1;
    pulumi.output = "error: no changes were expected but changes were proposed\n";
    const { text, code } = await operation.run("preview --expect-no-changes");
    expect([code, text]).to.satisfy(() => code === 1 && text?.includes("ConfigMap sample changes"));
  });

  for (const line of ["up --yes --json", "preview --json", "up --yes --json --skip-preview"]) {
    it(`leaves "${line}" to Pulumi`, async () => {
      expect((await operation.run(line)).code).to.equal(0);
      const [verb = "", ...options] = line.split(" ");
      expect(pulumi.ran.at(-1)).to.equal([verb, "--stack dev", ...options].join(" "));
    });
  }

  describe("a front-end that the program no longer declares", () => {
    const loss = [one, set].map((what) =>
      begins({ ...what, op: "delete", planning: true, inputs: [frontEndOf()] }),
    );
    const made = (name: string) => begins({ ...one, name, op: "create", planning: true });

    for (const [title, events, words] of [
      ["is refused", loss, "the program no longer declares one. If the name was changed"],
      ["is refused with another name", [made("two"), ...loss], "declares two instead of one. If"],
    ] as const) {
      it(title, async () => {
        told(events);
        for (const line of ["up --yes", "up --yes --skip-preview", "up --yes --json"]) {
          const { said } = await operation.run(line);
          expect(said, line).to.contain("Failure: `up` deletes no front-end that runs, and ");
          expect(said)
            .to.contain(words)
            .and.contain(`--target ${urnOf(one)} --target-dependents`);
        }
        expect(pulumi.ran.filter((line) => line.startsWith("up"))).to.deep.equal([]);
        const { code, said } = await operation.run("preview");
        expect([code, said.includes("`up` will refuse this: `up` deletes no")]).to.deep.equal([
          0,
          true,
        ]);
      });
    }

    it("goes if its pods are gone already", async () => {
      told(loss);
      cluster.objects.splice(0, 1);
      expect((await operation.run("up --yes")).code).to.equal(0);
      expect(pulumi.ran.at(-1)).to.equal("up --stack dev --yes --skip-preview");
    });
  });

  it("leaves nothing of a preview of a stack that doesn't exist", async () => {
    pulumi.backends["https://cloud"] = { live: {} };
    pulumi.selected = "live";
    expect((await operation.run("preview --stack new")).code).to.equal(0);
    pulumi.selected = undefined;
    expect(Object.keys(pulumi.backends["https://cloud"])).to.deep.equal(["live"]);
  });

  it("makes a new stack for its first setting, and for no other command of Pulumi's", async () => {
    pulumi.backends["https://cloud"] = {};
    await operation.run("pulumi stack output --stack new");
    expect(Object.keys(pulumi.backends["https://cloud"])).to.deep.equal([]);
    const line = "config set --stack new a b";
    expect((await operation.run(`pulumi ${line}`)).code).to.equal(0);
    expect(pulumi.ran.slice(-2)).to.deep.equal(["stack select --create new", line]);
  });
});
