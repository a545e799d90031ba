import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { load } from "js-yaml";
import type { Side } from "../../cli/lib/plan/compare/snapshot";
import { changesBelow } from "../../cli/lib/plan/frontEndChange";
import { planBetween } from "../../cli/lib/plan/plan";
import { OpenNebula, type OpenNebulaArgs } from "../../index";
import { sideInProcess } from "./inProcess";
import { texts } from "./plans";
import { fixture } from "./projectFiles";
import { minimal } from "./scenarios";

/** What a front-end looks like before each of the changes. */
export const typicalBase: OpenNebulaArgs = {
  ...minimal,
  hostname: "one.example.net",
  expose: { type: "LoadBalancer" },
  storage: { size: "20Gi", storageClass: "fast" },
  hypervisors: [{ name: "kvm1" }, { name: "kvm2" }],
};

/** A change that operators make, and the plan in words. */
export interface TypicalChange {
  readonly title: string;
  readonly args: Partial<OpenNebulaArgs>;
  /** Beginnings of the plan's sentences, in its order; a grave one begins with "!". */
  readonly plan: readonly string[];
}

/** A change of a front-end that has more than the base. */
interface FurtherChange extends TypicalChange {
  readonly from?: Partial<OpenNebulaArgs>;
}

/** Where the front-end stands in its program. */
export interface FrontEndPlace {
  /** Default: "one". */
  readonly name?: string;
  /** The name that it had, as an alias. */
  readonly formerName?: string;
  /** Name of a component of the program's own above it. */
  readonly below?: string;
  /** It had no parent, as an alias. */
  readonly wasAbove?: boolean;
}

/** A front-end that its program declares under another name, or elsewhere. */
interface TypicalMove extends Pick<TypicalChange, "title" | "plan"> {
  readonly place: FrontEndPlace;
  readonly args?: Partial<OpenNebulaArgs>;
}

interface Changes {
  readonly changes: readonly TypicalChange[];
  readonly further: readonly FurtherChange[];
  readonly moves: readonly TypicalMove[];
}

export const {
  changes: typicalChanges,
  further: furtherChanges,
  moves: typicalMoves,
} = load(fixture("typical-changes.yaml")) as Changes;

/** What a program declares whose front-end has these arguments beside the base's. */
export function sideWith(args: object, place: FrontEndPlace = {}): Promise<Side> {
  const { name = "one", formerName, below, wasAbove } = place;
  return sideInProcess(() => {
    const parent = below ? new pulumi.ComponentResource("cloud:index:Cloud", below) : undefined;
    const aliases = [
      ...(formerName ? [{ name: formerName }] : []),
      ...(wasAbove ? [{ parent: pulumi.rootStackResource }] : []),
    ];
    new OpenNebula(name, { ...typicalBase, ...args }, { ...(parent && { parent }), aliases });
  });
}

/** Expects that the plan says whether pods restart, and names each argument that changes. */
export function expectAllSaid(before: Side, after: Side): void {
  const plan = planBetween(before, after);
  const said = texts(plan).join("\n");
  if (said.includes("The update will fail")) return;
  const at = (kind: string) => plan.steps.find((one) => one.kind === kind && one.name === "one");
  const pods = changesBelow(at("StatefulSet"), "spec.template");
  expect(/restarts? (with|because)/.test(said), said).to.equal(pods.length > 0);
  if (pods.length > 0) expect(said).not.to.contain("nothing restarts");
  for (const { path } of at("OpenNebula")?.changes ?? []) {
    expect(said).to.contain(`\`${path.split(/[.[]/)[0] ?? ""}`);
  }
}
