import * as pulumi from "@pulumi/pulumi";
import { expect } from "chai";
import type { OpenNebulaArgs } from "../../../index";
import { deploy } from "../../support/mocks";
import { formatResourceTitle } from "../../support/pulumi/deploymentCases";
import { minimal } from "../../support/scenarios";

type Args = Partial<OpenNebulaArgs>;

/** An input path, an invalid value, a fragment of its violation, and the other inputs that it requires. */
type Case = readonly [path: string, bad: string, sentence: string, others?: Args];

const tproxy = { enabled: true, onegateRemoteAddr: "192.0.2.1" };
const entries = [{ servicePort: 80, remoteAddr: "", remotePort: 80 }];
const build = { registry: "r", username: "u", password: "" };
const inNamespace = ["PersistentVolumeClaimPatch", "Secret", "Service", "StatefulSet"];
const hypervisors = [{ name: "kvm1" }];
const scheduling = { tolerations: [{ operator: "Exists" }] };
const loadBalancer = { expose: { type: "LoadBalancer" } } as const;
const settings = [{ file: "/etc/one/oned.conf", path: "A", value: "" }];

/** Cases grouped by the resources that use the value, none of which may be registered. */
const cases: readonly (readonly [gated: readonly string[], ...Case[]])[] = [
  [
    ["StatefulSet"],
    ["hostname", "a b", "not a DNS name"],
    ["monitorAddress", "a b", "not a DNS name"],
    ["onegateEndpoint", "gate", "not an http"],
    ["image.reference", "a b", "image"],
    ["image.pullSecrets.0", "A", "object name"],
    ["storage.existingClaim", "A", "object name"],
    ["credentials.oneadminPassword", "canary canary", "password"],
    ["credentials.sshPrivateKey", "canary", "private key"],
    ["credentials.sshHostKey", "canary", "private key"],
    ["database.host", "tcp://db", "only a name or address", { database: { existingSecret: "a" } }],
    ["database.existingSecret", "A", "object name", { database: { host: "a" } }],
    ["tproxy.onegateRemoteAddr", "fd00::1", "not an IPv4", { tproxy }],
    ["tproxy.entries.0.remoteAddr", "a b", "not an IPv4", { tproxy: { ...tproxy, entries } }],
    ["expose.externalIPs.0", "a.b", "not an IP address"],
    ["scheduling.tolerations.0.effect", "Never", "NoSchedule", { scheduling }],
  ],
  [
    ["NamespacePatch", ...inNamespace],
    ["namespace", "Cloud", "Kubernetes name"],
  ],
  [inNamespace, ["namespace", "Cloud", "Kubernetes name", { createNamespace: false }]],
  [
    ["Image", "StatefulSet"],
    ["image.build.password", "", "empty", { image: { build } }],
  ],
  [
    ["PersistentVolumeClaimPatch one-data", "StatefulSet"],
    ["storage.size", "big", "not a valid size"],
    ["storage.storageClass", "A", "object name"],
  ],
  [
    ["Service one", "StatefulSet one"],
    ["expose.loadBalancerSourceRanges.0", "a/8", "not a CIDR range", loadBalancer],
  ],
  [
    ["Job one-hypervisors"],
    ["hypervisors.0.address", "a b", "not a DNS name or IP address", { hypervisors }],
    ["hypervisors.0.sshHostKey", "AAAA", "public key", { hypervisors }],
  ],
];

/** Returns a copy of a value with `replacement` at a path. */
function setAt(value: unknown, [key, ...keys]: readonly string[], replacement: unknown): unknown {
  if (key === undefined) return replacement;
  if (key === "0") return [setAt(Array.isArray(value) ? value[0] : undefined, keys, replacement)];
  const object = (value ?? {}) as Record<string, unknown>;
  return { ...object, [key]: setAt(object[key], keys, replacement) };
}

async function expectRejected(args: Args, violation: RegExp, gated: readonly string[]) {
  const { errors, resources } = await deploy({ ...minimal, ...args });
  expect(errors.join("\n")).to.match(violation).and.not.to.contain("canary");
  const registered = resources
    .map(formatResourceTitle)
    .flatMap((title) => [title, title.split(" ")[0]]);
  for (const kind of gated) expect(registered).not.to.include(kind);
}

describe("an invalid value in an Output", () => {
  for (const [gated, ...values] of cases) {
    for (const [path, invalid, violation, others] of values) {
      it(`blocks ${gated.join()} and is reported at ${path} ${JSON.stringify(others ?? {})}`, async () => {
        const args = setAt(
          { ...minimal, ...others },
          path.split("."),
          pulumi.output(invalid),
        ) as Args;
        const pathPattern = path.replace(/\.0/, "\\[0\\]");
        await expectRejected(args, new RegExp(`^${pathPattern}: .*${violation}`), gated);
      });
    }
  }

  it("is reported for a missing proxy address, and for a secret in a non-secret setting", async () => {
    const auto = { tproxy: { enabled: true }, monitorAddress: pulumi.output("auto") };
    await expectRejected(auto, /onegateRemoteAddr: "" is not an IPv4/, ["StatefulSet"]);
    const secret = settings.map((setting) => ({ ...setting, value: pulumi.secret("canary") }));
    const violation =
      /settings: \/etc\/one\/oned\.conf A: the value \(not shown\) is a Pulumi secret/;
    await expectRejected({ settings: secret }, violation, [
      "ConfigMap one-settings",
      "StatefulSet",
    ]);
  });
});

describe("a valid value in an Output", () => {
  it("produces the same resources as a plain value", async () => {
    const plain = { hostname: "one.example.net", namespace: "cloud", storage: { size: "5Gi" } };
    const deferred = {
      hostname: pulumi.output("one.example.net"),
      namespace: Promise.resolve("cloud"),
      storage: { size: pulumi.output("5Gi") },
    };
    const [first, second] = [
      await deploy({ ...minimal, ...plain }),
      await deploy({ ...minimal, ...deferred }),
    ].map(({ resources }) =>
      resources
        .map(({ name, type, inputs }) => ({ key: `${type} ${name}`, inputs }))
        .sort((a, b) => (a.key < b.key ? -1 : 1)),
    );
    expect(second).to.deep.equal(first);
  });
});
