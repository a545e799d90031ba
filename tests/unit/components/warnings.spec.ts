import { rootCertificates } from "node:tls";
import { expect } from "chai";
import { resolveSettings } from "../../../components/resolve";
import { warningsFor } from "../../../components/warnings";
import type { OpenNebulaArgs } from "../../../index";
import { minimal, scenarios } from "../../support/scenarios";
import { unknownUntilUpdate } from "../../support/settle";

type Args = Partial<OpenNebulaArgs>;

/** A warning: with which arguments it is the only one, and with which there is none. */
interface Case {
  readonly text: RegExp;
  readonly given: readonly Args[];
  readonly silent: readonly Args[];
}

const warnings = (args: Args): string[] =>
  warningsFor(resolveSettings("one", { ...minimal, ...args }));

const balanced: Args = { expose: { type: "LoadBalancer" } };
const balancedAt = (hostname: Args["hostname"]): Args => ({ ...balanced, hostname });
const onNodes = { type: "NodePort" } as const;
const nodePort: Args = { expose: onNodes, monitorPort: 31124 };
const inNode = { hostNetwork: true };
const external: Args = { expose: { externalIPs: ["192.0.2.10"] } };
const hypervisors = [{ name: "kvm1" }, { name: "kvm2" }];
const later = unknownUntilUpdate;

const clusterDomain = "k8s.example";
const inside = "one-0.one-headless.one.svc.cluster.local";

const place: Args = { publicUrl: "https://cloud.example.net", ingress: {} };
const guard = { clientRanges: ["192.0.2.0/24"] };
const proxies = [{ namespace: "ingress-nginx" }];
const issuedBy = (name: string, publicNames = false): Args => ({
  tls: { issuer: { name }, publicNames, names: ["one.example.net"] },
});

const withKey = (packageKey: string): Args["image"] => ({
  build: { registry: "registry.example.net", packageKey },
});

const withReference = (name: string): Args => ({ image: { reference: `r.example.net/${name}` } });

const volume: Args = {
  restore: { repository: { volume: { existingClaim: "nas" } }, password: "a-password-of-it" },
};
const requests = { cpu: "10m" };

const image = { build: { skipPush: true } };

const reserved = { "networking.gke.io/load-balancer-ip-addresses": "one" };
const annotated = (annotations: object, loadBalancerClass?: string): Args => ({
  expose: {
    type: "LoadBalancer",
    annotations: { ...reserved, ...annotations },
    ...(loadBalancerClass === undefined ? {} : { loadBalancerClass }),
  },
});

/** A login by providers with these issuers, each with a certificate of its own. */
const confirmedBy = (...issuers: string[]): Args => {
  const identityProviders = issuers.map((issuer, index) => {
    return { issuer, certificate: rootCertificates[index] ?? "" };
  });
  const acsUrl = "https://one.example.net/fireedge/api/auth/acs";
  return { login: { saml: { entityId: "opennebula", acsUrl, identityProviders } } };
};

const cases: Record<string, Case> = {
  "a provider's next certificate in an entry of its own": {
    text: /^login\.saml\.identityProviders\[1\]\.issuer: "https:\S+" is that of an earlier entry too, .* replace `certificate` there/,
    given: [confirmedBy("https://id.example.net", "https://id.example.net")],
    silent: [confirmedBy("https://id.example.net", "https://other.example.net")],
  },
  "an address that GKE doesn't read": {
    text: /^expose\.annotations: GKE before 1\.37 reads "\S+-ip-addresses" only with "\S+rbs": "enabled" beside/,
    given: [annotated({})],
    silent: [
      annotated({ "cloud.google.com/l4-rbs": "enabled" }),
      annotated({ "networking.gke.io/load-balancer-type": "Internal" }),
      annotated({}, "networking.gke.io/l4-regional-external"),
      balanced,
    ],
  },
  "OneForm without Ansible": {
    text: /^services\.oneform\.enabled: true runs OneForm without Ansible .*; add both to an image/,
    given: [{ image, services: { oneform: { enabled: true } } }],
    silent: [{ image }, { services: { oneform: { enabled: true } } }],
  },
  "a name inside the cluster": {
    text: /^hostname: "one.*" is a name inside the cluster, .*; leave it out .*, or give a name they/i,
    given: [
      ...[inside, `${inside}.`, "one.one.svc", "One.One.SVC"].map(balancedAt),
      { ...balanced, clusterDomain, hostname: "one.one.svc.k8s.example" },
      { expose: inNode, hostname: "one.one.svc" },
      { ...external, hostname: "one.one.svc" },
    ],
    silent: [
      ...["n1", "svc.example.net", "cluster.local.example.net", "192.0.2.1"].map(balancedAt),
      ...["auto", later()].map(balancedAt),
      { hostname: inside },
      { ...balanced, clusterDomain, hostname: "a.cluster.local" },
    ],
  },
  "SSH on a high port": {
    text: /^expose\.type: "NodePort" puts SSH on a high port.* port 22 of .*; forward port 22/,
    given: [
      nodePort,
      { ...nodePort, hostname: "one.example.net" },
      { ...nodePort, hostname: "n1", expose: { ...onNodes, nodePorts: { ssh: 31022 } } },
    ],
    silent: [
      { hostname: "n1", expose: { ...onNodes, nodePortRange: "22-50000", nodePorts: { ssh: 22 } } },
      { ...nodePort, hostname: "n1", expose: { ...onNodes, ...inNode } },
      { ...nodePort, expose: { ...onNodes, ...external.expose } },
      balanced,
    ],
  },
  "a node without a name of its own": {
    text: /^expose\.hostNetwork: true has hypervisors .* the node.*; set `hostname` to a name or addr/,
    given: [{ expose: inNode }],
    silent: [
      { expose: inNode, hostname: "node1" },
      { expose: inNode, hostname: "auto" },
      { expose: { ...inNode, ...external.expose } },
    ],
  },
  "hypervisors that can't reach the front-end": {
    text: /^hypervisors: \["kvm1","kvm2"\] can't reach the front-end: monitorAddress is (unset|"auto"|"192.0.2.1"|known later), and hostname is .*; leave both out if the hypervisors are nodes/,
    given: [
      { hypervisors, monitorAddress: "auto", hostname: "auto" },
      { hypervisors, monitorAddress: "192.0.2.1", hostname: "one.one.svc" },
      { hypervisors, monitorAddress: "192.0.2.1" },
      { hypervisors, monitorAddress: later() },
      { hypervisors, hostname: "one.example.net" },
    ],
    silent: [
      { hypervisors: [] },
      { hypervisors },
      { hypervisors, ...balanced },
      { hypervisors, ...external },
      { hypervisors, expose: inNode, hostname: "n1" },
      { hypervisors, monitorAddress: "192.0.2.1", hostname: "one.example.net" },
      { hypervisors, monitorAddress: later(), hostname: later() },
    ],
  },
  "a public authority that is asked for names of the cluster": {
    text: /^tls\.issuer\.name: ".*" looks like a public authority .*; set `tls\.publicNames: true`/,
    given: ["letsencrypt-prod", "Lets-Encrypt".toLowerCase(), "acme-dns", "zerossl"].map((name) =>
      issuedBy(name),
    ),
    silent: [issuedBy("letsencrypt", true), issuedBy("internal"), { tls: { selfSigned: {} } }],
  },
  "an Ingress controller that a policy may shut out": {
    text: /^access\.proxies is unset, .* in the network of its node .*; name the controller: /,
    given: [
      { ...place, access: guard },
      { ...place, access: {}, tls: { selfSigned: {} } },
      { publicUrl: "https://a.example.net", gateway: { name: "public" }, access: guard },
    ],
    silent: [
      { ...place, access: { ...guard, proxies } },
      { ...place, access: { ...guard, networkPolicy: false } },
      { ...place, access: {} },
      { access: guard },
      place,
    ],
  },
  "a repository that several pods are to mount": {
    text: /^restore\.repository\.volume is mounted by each of 3 replicas, .*; copy .*, or restore with/,
    given: [{ ...scenarios["replicas"], ...volume }],
    silent: [volume, scenarios["replicas"] ?? minimal],
  },
  "a key of packages that others can replace": {
    text: /^(image\.build|enrolment)\.packageKey: "http:.*" comes without encryption, .* give an https/,
    given: [
      { image: withKey("http://a.example/key") },
      { enrolment: { packageKey: "http://a.example/k" } },
    ],
    silent: [
      { image: withKey("https://a.example/key") },
      { image: withKey("http://localhost:80/key") },
    ],
  },
  "a version that the image doesn't have": {
    text: /^version: "7[.]4[.]0" is another one than image.reference has in its tag/,
    given: ["one:7.4.1", "one:v7.2", "one:7.4.1-2@sha256:" + "a".repeat(64)].map(withReference),
    silent: ["one:7.4.0", "one:7.4", "one:7.4.0-ours", "one:3.1", "one:2026.12", "one"].map(
      withReference,
    ),
  },
  "an address of Sunstone that nothing answers at": {
    text: /^publicUrl: .* doesn't answer; write "http:\/\/cloud\.example\.net:2616", or add `ingress`/,
    given: [{ ...balanced, publicUrl: "https://cloud.example.net" }],
    silent: [
      { ...balanced, publicUrl: "https://cloud.example.net:2616" },
      { ...balanced, ...place },
      { publicUrl: "https://cloud.example.net" },
    ],
  },
  "resources without effect": {
    text: /^services\.sshAgent\.resources has no effect/,
    given: [{ services: { sshAgent: { resources: { requests } } } }],
    silent: [{ services: { sshAgent: { resources: {} } } }],
  },
};

describe("warnings", () => {
  for (const [what, { text, given, silent }] of Object.entries(cases)) {
    it(`are of ${what}`, () => {
      for (const args of given) {
        const [told, ...others] = warnings(args);
        expect(told, JSON.stringify(args)).to.match(text);
        expect(others).to.deep.equal([]);
      }
      for (const args of silent) expect(warnings(args), JSON.stringify(args)).to.deep.equal([]);
    });
  }

  it("say of a high port for SSH that there is no name only where there is none", () => {
    expect(warnings(nodePort)[0]).to.contain("which is unset");
    expect(warnings({ ...nodePort, hostname: "n1" })[0]).not.to.contain("unset");
  });
});
