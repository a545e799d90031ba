import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import { Problems } from "../../../../components/validation/problems";
import { checkShape } from "../../../../components/validation/validateSchema";
import { problemsOf } from "../../../support/refusals";
import { itJudges } from "../../../support/ruleTable";
import { minimal } from "../../../support/scenarios";
import { unknownUntilUpdate } from "../../../support/settle";

const later = pulumi.output("x");
const until = unknownUntilUpdate();
const { image } = minimal;
const quotes = "is a number, and it must be a string; put it in quotes.";
const isMissing = "is missing, and it has no default; write `";
const isMeant = (name: string): string => `isn't a property; did you mean "${name}"?`;
const isDeferred =
  "is an Output, and it decides what is deployed: it must be known when the program runs; give a plain value.";

itJudges("shape of the arguments", (args) => args, {
  allowed: [
    { other: undefined },
    // An Output or Promise may stand wherever a value only fills a field.
    { namespace: until, hostname: Promise.resolve("one"), labels: { team: until } },
    { image: { reference: until, pullSecrets: [until] }, storage: { size: until } },
    { services: { oned: { resources: { requests: { cpu: until } } } } },
  ],
  refused: [
    [{ version: undefined }, `version: ${isMissing}`],
    [{ version: "" }, `version: ${isMissing}`],
    [
      { restore: { repository: {}, password: "canary-canary" } },
      "restore.repository: has no destination; write `volume: {}`",
    ],
    [{ settings: [{ file: "/etc/one/oned.conf" }] }, `settings[0].path: ${isMissing}`],
    [{ image: { ...image, pullSecrets: [null] } }, "image.pullSecrets[0]: is null; give a value"],

    [{ hostnam: "one" }, `hostnam: ${isMeant("hostname")}`],
    [{ host_name: "one" }, `host_name: ${isMeant("hostname")}`],
    [{ replcias: 3 }, `replcias: ${isMeant("replicas")}`],
    [{ hypervisor: null }, `hypervisor: ${isMeant("hypervisors")}`],
    [{ storage: { Size: "" } }, `storage.Size: ${isMeant("size")}`],
    [{ scheduling: { tolerations: [{ efect: "a" }] } }, `[0].efect: ${isMeant("effect")}`],
    [
      { credentials: { colour: "canary" } },
      "credentials.colour: isn't a property; leave it out, or write one of these: oneadminPassword, sshHostKey, sshPrivateKey.",
    ],
    // Every object of JavaScript has these.
    ...["toString", "constructor", "hasOwnProperty"].flatMap((key) => [
      [{ [key]: "x" }, `${key}: isn't a property`] as const,
      [{ storage: { [key]: "x" } }, `storage.${key}: isn't a property`] as const,
    ]),

    [{ monitorPort: "canary" }, "monitorPort: is a string, and it must be a number; write digits"],
    [{ version: 7.4 }, `version: ${quotes}`],
    [{ createNamespace: "no" }, "and it must be a boolean; write `createNamespace: false`."],
    [{ hostname: { a: "canary" } }, "hostname: is a map, and it must be a string; write one text."],
    [{ settings: "a" }, "settings: is a string, and it must be a list; write entries such as"],
    [{ settings: {} }, "settings: is a map, and it must be a list; write entries such as"],
    [{ settings: ["canary"] }, "settings: each entry must be a map; write entries such as"],
    [{ expose: { externalIPs: "192.0.2.1" } }, "list; write `externalIPs: [192.0.2.1]`."],
    [
      { enrolment: { timeoutSeconds: "long" } },
      "and it must be a number; write digits such as 300",
    ],
    [{ expose: [] }, "expose: is a list, and it must be a map of: type, "],
    [{ credentials: "canary" }, "credentials: is a string, and it must be a map of: "],
    // What may be a password isn't in the line to write.
    [{ backup: "canary" }, "write `backup: { schedule: … }`."],
    [{ login: "ldap" }, "write `login: { ldap: [{ base: "],
    [{ oneadminPassword: "canary" }, "write `credentials: { oneadminPassword: … }`."],
    [
      { hypervisors: [{ name: "a", powerControl: { options: { passwd: ["canary"] } } }] },
      "write `passwd: …`.",
    ],
    [{ vmBackup: { keep: 7 } }, `vmBackup.keep: ${isMeant("keepLast")}`],
    [{ labels: ["a"] }, "labels: is a list, and it must be a map; write `labels: { team: a }`"],
    [{ labels: { a: 5 } }, `labels.a: ${quotes}`],
    [{ labels: { a: true } }, "labels.a: is a boolean, and it must be a string; put it in quotes."],
    [
      { expose: { loadBalancerSourceRanges: [1] } },
      `expose.loadBalancerSourceRanges[0]: ${quotes}`,
    ],
    [{ expose: { nodePorts: { oned: "1" } } }, "nodePorts.oned: is a string, and it must be a num"],
    [
      { expose: { type: "Loadbalancer" } },
      'expose.type: "Loadbalancer" is not one of "ClusterIP", "NodePort", "LoadBalancer"; write `type: LoadBalancer`.',
    ],
    [{ image: { ...image, pullPolicy: 1 } }, "image.pullPolicy: 1 is not one of"],

    [{ version: later }, `version: ${isDeferred}`],
    [{ createNamespace: later }, `createNamespace: ${isDeferred}`],
    [{ expose: later }, `expose: ${isDeferred}`],
    [{ expose: { type: later } }, `expose.type: ${isDeferred}`],
    [{ services: { hem: { enabled: later } } }, `services.hem.enabled: ${isDeferred}`],
    [{ image: { build: { skipPush: later } } }, `image.build.skipPush: ${isDeferred}`],
    [{ settings: [later] }, `settings[0]: ${isDeferred}`],
    [{ settings: [{ file: "a", path: later }] }, `settings[0].path: ${isDeferred}`],
    [{ storage: { retain: Promise.resolve(true) } }, `storage.retain: ${isDeferred}`],
  ],
});

describe("problems of shape", () => {
  it("are all told before any rule is asked", () => {
    const problems = problemsOf({ version: 7, hostname: "a b", images: {}, labels: [] });
    expect(problems.map((problem) => problem.split(":")[0])).to.have.members([
      ...["version", "images", "labels"],
    ]);
  });
});

/** The arguments that are left of the minimal ones and these. */
function left(args: Readonly<Record<string, unknown>>): Record<string, unknown> {
  const {
    version: _version,
    image: _image,
    ...others
  } = checkShape(new Problems(), { ...minimal, ...args });
  return others;
}

describe("what is given", () => {
  for (const [empty, args] of Object.entries({
    "an empty text": { hostname: "" },
    "null, as YAML writes it": { monitorAddress: null, tproxy: null, labels: null },
    "an empty text in a group": { storage: { size: "", storageClass: "" } },
    "null in a group": { expose: { loadBalancerClass: null, nodePorts: null } },
    "an empty text in a group of a list": { hypervisors: [{ name: "kvm1", address: "" }] },
    "null in a map": { labels: { team: null } },
  })) {
    it(`isn't ${empty}`, () => {
      expect(JSON.stringify(left(args))).not.to.match(/""|null/);
    });
  }

  for (const [meaningful, args] of Object.entries({
    "an empty value of a setting": { settings: [{ file: "f", path: "p", value: "" }] },
    "an empty label": { labels: { team: "" } },
    "an empty annotation": { annotations: { note: "" } },
    "an empty key of a toleration": {
      scheduling: { tolerations: [{ key: "", operator: "Exists" }] },
    },
    "an empty element of a list": { image: minimal.image, expose: { externalIPs: [""] } },
    "zero and false": { createNamespace: false, expose: { nodePorts: { ssh: 0 } } },
    "an empty list": { hypervisors: [] },
  })) {
    it(`is ${meaningful}`, () => {
      const { image: _image, ...others } = args as Record<string, unknown>;
      expect(left(args)).to.deep.equal(others);
    });
  }

  it("is a number where Kubernetes takes one for a text", () => {
    const resources = { requests: { cpu: 2, memory: 536870912 }, limits: { memory: 1e9 } };
    const entry = { servicePort: 80, remoteAddr: "192.0.2.1", remotePort: 80, networks: [12, "a"] };
    expect(
      left({
        storage: { size: 1e10 },
        database: { bundled: { size: 1e10 } },
        backup: { repository: { volume: { size: 1e10 } } },
        containerLimits: { cpu: 2 },
        services: { oned: { resources } },
        tproxy: { enabled: true, entries: [entry] },
      }),
    ).to.deep.equal({
      storage: { size: "10000000000" },
      database: { bundled: { size: "10000000000" } },
      backup: { repository: { volume: { size: "10000000000" } } },
      containerLimits: { cpu: "2" },
      services: {
        oned: {
          resources: {
            requests: { cpu: "2", memory: "536870912" },
            limits: { memory: "1000000000" },
          },
        },
      },
      tproxy: { enabled: true, entries: [{ ...entry, networks: ["12", "a"] }] },
    });
  });

  it("is kept as it is while it isn't known", () => {
    const hostname = pulumi.output("one.example.net");
    expect(left({ hostname })["hostname"]).to.equal(hostname);
  });

  it("is the same when it is asked again", () => {
    const once = checkShape(new Problems(), { ...minimal, hostname: "", storage: { size: "" } });
    expect(checkShape(new Problems(), once)).to.deep.equal(once);
  });
});
