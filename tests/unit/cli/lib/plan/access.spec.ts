import { expect } from "chai";
import type { Declared } from "../../../../../cli/lib/plan/compare/snapshot";
import type { Json, JsonObject } from "../../../../../cli/lib/util/json";
import { changeOf, testTexts, texts } from "../../../../support/plans";
import { declared, objectIn } from "../../../../support/sides";

const service = (spec: JsonObject, annotations: JsonObject = {}): Declared =>
  objectIn("Service", { metadata: { annotations }, spec });
const ports = (...given: [name: string, port: Json][]): Declared =>
  service({ ports: given.map(([name, port]) => ({ name, port })) });
const policy = (cidr: string, to: string, component = "front-end"): Declared =>
  objectIn("NetworkPolicy", {
    spec: {
      podSelector: { matchLabels: { "app.kubernetes.io/component": component } },
      ingress: [{ from: [{ ipBlock: { cidr } }] }],
      egress: [{ to: [{ ipBlock: { cidr: to } }] }],
    },
  });

describe("a change of addresses", () => {
  testTexts([
    [
      service({ clusterIP: "None" }),
      service({}),
      "!The Service one is deleted and created again (spec",
    ],
    [
      service({ type: "NodePort" }),
      service({ type: "LoadBalancer" }),
      "The Service one gets an address from a load balancer: nothing restarts.",
    ],
    [
      service({ type: "LoadBalancer" }, { pool: "a" }),
      service({ type: "LoadBalancer" }, { pool: "b" }),
      "The Service one gives its load balancer other settings: the address may change, and nothing",
    ],
    [
      ports(["a", 1], ["b", 2]),
      ports(["b", 3], ["c", 4]),
      "The Service one closes port 1 (a), changes port b and opens port 4 (c): nothing restarts.",
    ],
    [
      undefined,
      policy("::/0", "a"),
      "The NetworkPolicy one is created: where the cluster enforces it",
    ],
    [
      policy("a", "a"),
      policy("b", "a"),
      "The NetworkPolicy one changes: other clients can connect",
    ],
    [
      policy("a", "a"),
      policy("a", "b"),
      "The NetworkPolicy one changes: the pods can connect to o",
    ],
    [policy("a", "a"), undefined, "The NetworkPolicy one is deleted: every client can connect"],
    [undefined, policy("a", "a", "database"), "NetworkPolicy one is created."],
  ]);

  it("is no news of a headless Service's ports, or of a value that only an update ever knew", () => {
    const said = (before: Declared, after: Declared) => texts(changeOf(before, after)).join();
    const headless = (port: number): Declared => service({ clusterIP: "None", ports: [{ port }] });
    expect(said(headless(1), headless(2))).not.to.contain("changes port");
    const map = (text: string): Declared => objectIn("ConfigMap", { data: { text } });
    const [value, address] = [map("placeholder-for-a-x"), map("one.load-balancer.invalid")];
    for (const made of [value, address]) {
      expect(said(map("a"), made)).to.contain("Only the update knows the value of data.text");
    }
    expect(said(value, address)).not.to.contain("Only");
    expect(said(value, map("a"))).not.to.contain("Only");
  });
});

const password = (name: string): Declared =>
  declared(`random:index/randomPassword:RandomPassword::${name}`, {}, { frontEnd: "one" });

describe("a generated password", () => {
  testTexts([
    [undefined, password("one-password"), "A password is made for oneadmin."],
    [undefined, password("one-backup-password"), "A password is made for the backups."],
    [undefined, password("one-database-password-2"), "A password is made for the database."],
    [
      password("one-password"),
      undefined,
      "The generated password of oneadmin is deleted; another one is in use.",
    ],
    [
      password("one-password"),
      password("one-password-2"),
      "A password is made for oneadmin.",
      "The generated password of oneadmin is deleted.",
    ],
    [password("one-backup-password"), undefined, "The generated password of the backups is delet"],
  ]);
});

/** Hypervisors that the Job enrols, which may log in there as root. */
function enrolled(version: string, count: number, updatesAtOnce = 1): Declared[] {
  const hosts = Array.from({ length: count }, (_, index) => ({ name: `kvm${index + 1}` }));
  const plan = JSON.stringify({ hosts, login: { version, updatesAtOnce } });
  return [
    objectIn("ConfigMap", { data: { "hypervisors.json": plan } }, "one-hypervisors"),
    objectIn("Job", { metadata: { labels: { version } } }, "one-hypervisors"),
  ];
}

const again = "The Job that enrols hypervisors runs again: nothing restarts.";
const several = "kvm1 and 11 others get OpenNebula 7.4.1, ";

describe("a newer version of hypervisors", () => {
  testTexts([
    [enrolled("7.4.0", 1), enrolled("7.4.1", 1), "kvm1 gets OpenNebula 7.4.1; its virtual machine"],
    [
      enrolled("7.4.0", 2),
      enrolled("7.4.1", 2),
      "kvm1 and kvm2 get OpenNebula 7.4.1, one after the other; their virtual machines run on.",
    ],
    [enrolled("7.4.0", 12), enrolled("7.4.1", 12), `${several}one after the other; their virtual`],
    [enrolled("7.4.0", 12, 4), enrolled("7.4.1", 12, 4), `${several}4 at a time; their virtual`],
    [enrolled("7.4.1", 2), enrolled("7.4.0", 2), again],
    [enrolled("7.4.0", 0), enrolled("7.4.1", 0), again],
  ]);
});
