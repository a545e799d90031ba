import { createRequire } from "node:module";
import { compileFunction } from "node:vm";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { ReadResourceResponse } from "@pulumi/pulumi/proto/resource_pb";
import { expect } from "chai";
import { computeOfflinePlan, type SnapshotLoader } from "../../../../cli/commands/diff/offlinePlan";
import { renderPlanJson } from "../../../../cli/commands/diff/output";
import { sdkMismatch } from "../../../../cli/lib/evaluate/monitor/sdk";
import { createSnapshot } from "../../../../cli/lib/plan/compare/snapshot";
import { renderPlanMarkdown } from "../../../../cli/lib/plan/markdown";
import { getVerdict, type StackPlan } from "../../../../cli/lib/plan/plan";
import { getObject, tryParseJson } from "../../../../cli/lib/util/json";
import { OpenNebula } from "../../../../index";
import { listItemTexts } from "../../../support/plan/planBuilders";
import { evaluateFunction } from "../../../support/pulumi/evaluateInProcess";
import { minimal } from "../../../support/scenarios";

class Thing extends pulumi.CustomResource {}

const deploy = (args: object, kubeconfig?: pulumi.Input<string>) =>
  new OpenNebula(
    "one",
    { ...minimal, ...args },
    { providers: kubeconfig === undefined ? [] : [new k8s.Provider("cluster", { kubeconfig })] },
  );
const create = (name: string, args = {}) =>
  new Thing("cloud:index:Thing", name, { ...args, out: undefined });
const readStack = (name = "infra") => new pulumi.StackReference(name);
const balance = (annotations: object) => ({ expose: { type: "LoadBalancer", annotations } });
const scope = { pulumi, k8s, deploy, create, readStack, balance };
const esc = { environment: ["shared"] };

/** Plans an edit. In the program and the stack configuration file, «old|new» marks what differs. */
function planEdit(program: string, stackFile: object = {}, file = "index.js"): Promise<StackPlan> {
  const createLoader =
    (side: string): SnapshotLoader =>
    async (assumptions) => {
      const select = (text: string) => text.replace(/«([^|]*)\|([^»]*)»/g, side);
      const source = `const config = new pulumi.Config(); return (async () => { ${select(program)} })()`;
      const run = (): unknown =>
        Reflect.apply(compileFunction(source, Object.keys(scope)), undefined, Object.values(scope));
      const settings = select(JSON.stringify(stackFile));
      const evaluation = await evaluateFunction(
        run,
        { "Pulumi.dev.yaml": settings },
        { ...assumptions, key: "key" },
      );
      return createSnapshot(evaluation, getObject(tryParseJson(settings), "config"), "key");
    };
  // Programs in this process share the SDK's state.
  let last: ReturnType<SnapshotLoader> | undefined;
  const queue =
    (load: SnapshotLoader): SnapshotLoader =>
    (assumptions) =>
      (last = Promise.allSettled(last ? [last] : []).then(() => load(assumptions)));
  const edited = {
    paths: [file, file],
    mayAffectProgram: () => true,
    hasCallbacks: () => false,
  } as const;
  return computeOfflinePlan(queue(createLoader("$1")), queue(createLoader("$2")), {
    listFiles: () => [edited],
    hasSharedFiles: false,
  });
}

/** Asserts the item codes. "!" marks a destructive item, and "?" an uncertain one. */
function expectCodes(plan: StackPlan, expected: string): void {
  const codes = plan.sections.flatMap(({ items }) =>
    items.map(
      ({ code, destructive, isUncertain }) =>
        `${destructive ? "!" : ""}${code}${isUncertain ? "?" : ""}`,
    ),
  );
  expect(codes.join(" "), listItemTexts(plan).join("\n")).to.equal(expected);
}

const cases: readonly (readonly [
  title: string,
  program: string,
  codes: string,
  stackFile?: object,
])[] = [
  [
    "another stack's kubeconfig",
    'const a = readStack("a"), b = readStack("b"); deploy({}, «a|b».getOutput("k"))',
    "!ClusterMayChange? ResourceChanged?",
  ],
  [
    "a changed dependency of the cluster",
    'deploy({}, create("cluster", { net: create("net", { region: «1|2» }).id }).out)',
    "ClusterMayChange? ResourceChanged?",
  ],
  [
    "a setting of the cluster's default provider",
    'deploy({}, create("cluster").out)',
    "ClusterMayChange? UnknownValue?",
    { config: { "cloud:region": "«a|b»" } },
  ],
  [
    "another context of the ambient kubeconfig",
    "deploy({})",
    "ClusterMayChange?",
    { config: { "kubernetes:context": "«a|b»" } },
  ],
  [
    "another ciphertext of the kubeconfig",
    'deploy({}, config.requireSecret("access"))',
    "ClusterMayChange? UnknownValue?",
    { config: { "sample:access": { secure: "«a|b»" } } },
  ],
  [
    "a changed source of an input",
    'deploy({ hostname: create("ip", { zone: «1|2» }).out }, create("cluster").out)',
    "UnknownValue? ResourceChanged?",
  ],
  [
    "another origin of an input, beside a known change",
    'deploy({ hostname: readStack().getOutput("«a|b»"), storage: { size: "«1|2»Gi" } })',
    "UnknownValue? PvcExpanded PvcExpanded FrontEndRestart?",
  ],
  [
    "a request for another load balancer address",
    'deploy(balance({ "metallb.io/loadBalancerIPs": "192.0.2.«50|60»" }))',
    "FrontEndRestart?",
  ],
  [
    "another annotation of the load balancer",
    'deploy(balance({ "example.net/team": "«a|b»" }))',
    "ServiceChanged",
  ],
  [
    "a resource that uses a moving address",
    `const { endpoints } = deploy({ ...balance({ "metallb.io/address-pool": "«a|b»" }), timeZone: "«UTC|Europe/Berlin»" });
    create("record", { target: endpoints.xmlrpc })`,
    "FrontEndRestart ResourceChanged?",
  ],
  [
    "an edit in the branch for an unset stack output",
    'if (!(await readStack().getOutputValue("off"))) deploy({ namespace: "«a|b»" })',
    "UnknownValue? !FrontEndMoved?",
  ],
  [
    "an edit in the branch for a false ESC setting",
    'if (!config.requireBoolean("off")) create("a", { size: «1|2» })',
    "UnknownValue? ResourceChanged?",
    esc,
  ],
  [
    "a comment and formatting in a callback",
    `create("b", { in: create("a").out.apply(«x => ({ a: x+'1' })|(x) => /* Why. */ ({ "a": (x + "1"), })») })`,
    "",
  ],
  [
    "a separator in a callback",
    'create("b", { in: create("a").out.apply((x) => x.split("«,|;»")) })',
    "ResourceChanged?",
  ],
  [
    "parentheses in a callback",
    'create("b", { in: create("a").out.apply((x) => «x + 1|(x + 1)» * 2) })',
    "ResourceChanged?",
  ],
  [
    "the layout of JSON in a ConfigMap",
    'new k8s.core.v1.ConfigMap("a", { data: { a: "{«| »}" } })',
    "ResourceChanged",
  ],
  [
    "an edit beside encrypted JSON",
    `create("a", { a: config.requireSecretObject("json").user, b: config.requireSecret("json").apply(JSON.parse) });
    deploy({ hostname: "«a|b».example.net" })`,
    "FrontEndRestart",
    { config: { "sample:json": { secure: "a" } } },
  ],
];

describe("an offline plan says what is uncertain", () => {
  for (const [title, program, codes, stackFile] of cases) {
    it(`for ${title}`, async () => {
      expectCodes(await planEdit(program, stackFile), codes);
    });
  }

  it("for an edited file asset", async () => {
    const program = 'create("a", { code: new pulumi.asset.FileArchive("./app") })';
    expectCodes(await planEdit(program, {}, "app/main.sh"), "UnknownValue?");
    expectCodes(await planEdit(program, {}, "apple.sh"), "");
  });

  it("for a variable of a callback, without failing the job", async () => {
    const plan = await planEdit(
      'const key = "«a|b»"; create("b", { in: create("a").out.apply((x) => x[key]) })',
    );
    expect(getVerdict([plan])).to.equal("nothing");
    expect(plan.uncompared?.caveats?.join()).to.contain("index.js");
  });

  it("for a variable of a callback, also beside a known change", async () => {
    const known =
      'deploy({ hostname: readStack().getOutput("a"), timeZone: "«UTC|Europe/Berlin»" });';
    const callback = 'create("a").out.apply((x) => create(x + "«a|b»"))';
    expect((await planEdit(known + callback)).changeCaveats?.join()).to.contain("index.js");
    expect((await planEdit(known)).changeCaveats).to.deep.equal([]);
  });

  it("and folds the caveats of every run at the end of a comment", async () => {
    const plan = await planEdit(
      `const hostname = await readStack().getOutputValue("name");
      deploy({ hostname, timeZone: "«UTC|Europe/Berlin»" });
      return { zone: "«a|b»" }`,
    );
    const [shown = "", ...folded] = renderPlanMarkdown([plan]).split("<details>");
    expect(shown.match(/^- .*/gm)).to.have.length(2);
    expect(shown).to.match(/restarts[^]*stack outputs \(zone\)/);
    expect(folded.at(-1)).to.match(/can branch[^]*`hostname`[^]*stack infra/);
    expect(renderPlanJson([plan])).to.match(/"uncompared"[^]*"hostname"[^]*stack infra[^]*zone/);
  });

  it("and doesn't hide an invalid input behind an unrelated ESC setting", async () => {
    const program =
      'deploy({ replicas: config.getNumber("replicas"), «|pod: { env: [{ name: "A" }] }» })';
    expect(await planEdit(program, esc).catch(String)).to.contain("pod.env[0]");
  });

  for (const use of ["JSON.parse(value)", "create(value)", "deploy({ hostname: atob(value) })"]) {
    it(`and names the awaited value if the program fails on ${use}`, async () => {
      const program = `const value = await readStack().getOutputValue("site"); ${use}`;
      expect(await planEdit(program).catch(String)).to.contain("stack output site");
    });
  }

  it("and uses the default of an awaited value whose placeholder the program can't parse", async () => {
    const plan = await planEdit(
      'create("a", { size: JSON.parse((await readStack().getOutputValue("size")) ?? "«1|2»") })',
    );
    expect(plan.steps.map(({ operation }) => operation)).to.deep.equal(["update"]);
  });

  it("and assumes the same ESC settings for both revisions", async () => {
    const plan = await planEdit(
      'create("a", { size: config.get("size") }); «|if (!config.get("token")) throw new Error("No token")»',
      esc,
    );
    expect(plan.steps).to.deep.equal([]);
    expect(plan.uncompared?.caveats?.join()).to.contain("No token");
  });

  const load: (name: string) => object = createRequire(__filename);
  const rpc = load("@pulumi/pulumi/runtime/rpc");
  const transfer: unknown = Reflect.get(rpc, "transferProperties");
  for (const [title, owner, name, descriptor] of [
    ["loses the ID of a read", ReadResourceResponse.prototype, "getId", { value: () => "" }],
    ["lacks a private method", pulumi.StackReference.prototype, "readOutputValue", { value: 0 }],
    ["bypasses a patch", rpc, "transferProperties", { get: () => transfer, set: () => undefined }],
  ] as const) {
    it(`with an SDK that ${title}`, async () => {
      const original = Object.getOwnPropertyDescriptor(owner, name) ?? {};
      Object.defineProperty(owner, name, descriptor);
      const program =
        'const a = readStack("a"), b = readStack("b"); create("c", { in: «a|b».getOutput("k") })';
      const plan = await planEdit(program).finally(() =>
        Object.defineProperty(owner, name, original),
      );
      // Only a change that the evaluation still sees may fail a job.
      expect(getVerdict([plan])).to.equal(plan.steps.length > 0 ? "changes" : "nothing");
      expect(plan.uncompared?.caveats).to.include(sdkMismatch);
      expect(plan.uncompared?.caveats?.join()).to.contain("including the cluster");
    });
  }
});
