import { rootCertificates } from "node:tls";
import { expect } from "chai";
import { resolveSettings } from "../../../components/resolve";
import { collectWarnings } from "../../../components/warnings";
import type { OpenNebulaArgs } from "../../../index";
import { createUnknownOutput } from "../../support/pulumi/sdkInternals";
import { minimal, scenarios } from "../../support/scenarios";

type Args = Partial<OpenNebulaArgs>;

/** A warning's pattern, the inputs that trigger only that warning, and similar inputs that trigger none. */
interface Case {
  readonly text: RegExp;
  readonly given: readonly Args[];
  readonly silent: readonly Args[];
}

const warnings = (args: Args): string[] =>
  collectWarnings(resolveSettings("one", { ...minimal, ...args }));

const loadBalancer: Args = { expose: { type: "LoadBalancer" } };
const withLoadBalancerAt = (hostname: Args["hostname"]): Args => ({ ...loadBalancer, hostname });
const onNodes = { type: "NodePort" } as const;
const nodePort: Args = { expose: onNodes, monitorPort: 31124 };
const hostNetwork = { hostNetwork: true };
const external: Args = { expose: { externalIPs: ["192.0.2.10"] } };
const hypervisors = [{ name: "kvm1" }, { name: "kvm2" }];
const unknown = createUnknownOutput;

const clusterDomain = "k8s.example";
const internalName = "one-0.one-headless.one.svc.cluster.local";

const withIngress: Args = { publicUrl: "https://cloud.example.net", ingress: {} };
const restricted = { clientRanges: ["192.0.2.0/24"] };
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

const image = { build: { skipPush: true } };

const reserved = { "networking.gke.io/load-balancer-ip-addresses": "one" };
const annotated = (annotations: object, loadBalancerClass?: string): Args => ({
  expose: {
    type: "LoadBalancer",
    annotations: { ...reserved, ...annotations },
    ...(loadBalancerClass === undefined ? {} : { loadBalancerClass }),
  },
});

/** Builds a SAML login with one identity provider per issuer, each with a different certificate. */
const withSamlIssuers = (...issuers: string[]): Args => {
  const identityProviders = issuers.map((issuer, index) => {
    return { issuer, certificate: rootCertificates[index] ?? "" };
  });
  const acsUrl = "https://one.example.net/fireedge/api/auth/acs";
  return { login: { saml: { entityId: "opennebula", acsUrl, identityProviders } } };
};

const cases: Record<string, Case> = {
  "a schedule that never runs": {
    text: /chedule: .* never runs/,
    given: [
      { backup: { schedule: "0 0 31 2 *" } },
      { backup: { verify: { schedule: "0 2 31 apr ?" } } },
      { backup: { schedule: "0 2 30-31 2 */1" }, metrics: {} },
      { showback: { schedule: "0 2 31 4,6,9,11 *" } },
    ],
    silent: ["0 0 31 4,5 *", "0 0 30,31 4 *", "0 0 31 4 mon", "0 0 31 * *"].map((schedule) => ({
      backup: { schedule },
    })),
  },
  "monitoring without authentication": {
    text: /^authenticateMonitoring: false lets anyone who reaches port 4124 /,
    given: [{ authenticateMonitoring: false }],
    silent: [{ authenticateMonitoring: true }],
  },
  "a duplicate SAML issuer": {
    text: /^login\.saml\.identityProviders\[1\]\.issuer: "https:\S+" .*`certificate`/,
    given: [withSamlIssuers("https://id.example.net", "https://id.example.net")],
    silent: [withSamlIssuers("https://id.example.net", "https://other.example.net")],
  },
  "a static IP annotation that GKE ignores": {
    text: /^expose\.annotations: (?=.*1\.37)(?=.*"\S+-ip-addresses")(?=.*"\S+rbs": "enabled")/,
    given: [annotated({})],
    silent: [
      annotated({ "cloud.google.com/l4-rbs": "enabled" }),
      annotated({ "networking.gke.io/load-balancer-type": "Internal" }),
      annotated({}, "networking.gke.io/l4-regional-external"),
      loadBalancer,
    ],
  },
  "OneForm without Ansible": {
    text: /^services\.oneform\.enabled: true .*Ansible.*`image\.reference`/,
    given: [{ image, services: { oneform: { enabled: true } } }],
    silent: [{ image }, { services: { oneform: { enabled: true } } }],
  },
  "an in-cluster hostname": {
    text: /^hostname: "one.*" is an in-cluster DNS name/i,
    given: [
      ...[internalName, `${internalName}.`, "one.one.svc", "One.One.SVC"].map(withLoadBalancerAt),
      { ...loadBalancer, clusterDomain, hostname: "one.one.svc.k8s.example" },
      { expose: hostNetwork, hostname: "one.one.svc" },
      { ...external, hostname: "one.one.svc" },
    ],
    silent: [
      ...["n1", "svc.example.net", "cluster.local.example.net", "192.0.2.1"].map(
        withLoadBalancerAt,
      ),
      withLoadBalancerAt(unknown()),
      { hostname: internalName },
      { ...loadBalancer, clusterDomain, hostname: "a.cluster.local" },
    ],
  },
  "SSH on a high port": {
    text: /^expose\.type: "NodePort" .*Forward port 22/,
    given: [
      nodePort,
      { ...nodePort, hostname: "one.example.net" },
      { ...nodePort, hostname: "n1", expose: { ...onNodes, nodePorts: { ssh: 31022 } } },
    ],
    silent: [
      { hostname: "n1", expose: { ...onNodes, nodePortRange: "22-50000", nodePorts: { ssh: 22 } } },
      { ...nodePort, hostname: "n1", expose: { ...onNodes, ...hostNetwork } },
      { ...nodePort, expose: { ...onNodes, ...external.expose } },
      loadBalancer,
    ],
  },
  "hostNetwork without a hostname": {
    text: /^expose\.hostNetwork: true .*Set `hostname`/,
    given: [{ expose: hostNetwork }],
    silent: [
      { expose: hostNetwork, hostname: "node1" },
      { expose: hostNetwork, hostname: "auto" },
      { expose: { ...hostNetwork, ...external.expose } },
    ],
  },
  "hypervisors that can't reach the front-end": {
    text: /^hypervisors: \["kvm1","kvm2"\] .*monitorAddress is (unset|"auto"|"192.0.2.1"|not yet known) and hostname is /,
    given: [
      { hypervisors, monitorAddress: "auto", hostname: "auto" },
      { hypervisors, monitorAddress: "192.0.2.1", hostname: "one.one.svc" },
      { hypervisors, monitorAddress: "192.0.2.1" },
      { hypervisors, monitorAddress: unknown() },
      { hypervisors, hostname: "one.example.net" },
    ],
    silent: [
      { hypervisors: [] },
      { hypervisors },
      { hypervisors, ...loadBalancer },
      { hypervisors, ...external },
      { hypervisors, expose: hostNetwork, hostname: "n1" },
      { hypervisors, monitorAddress: "192.0.2.1", hostname: "one.example.net" },
      { hypervisors, monitorAddress: unknown(), hostname: unknown() },
    ],
  },
  "an ACME issuer for in-cluster names": {
    text: /^tls\.issuer\.name: ".*" .*`tls\.publicNames: true`/,
    given: ["letsencrypt-prod", "Lets-Encrypt".toLowerCase(), "acme-dns", "zerossl"].map((name) =>
      issuedBy(name),
    ),
    silent: [issuedBy("letsencrypt", true), issuedBy("internal"), { tls: { selfSigned: {} } }],
  },
  "an ingress controller that the NetworkPolicy may block": {
    text: /^access\.proxies is unset, .*hostNetwork.*namespace: "ingress-nginx"/,
    given: [
      { ...withIngress, access: restricted },
      { ...withIngress, access: {}, tls: { selfSigned: {} } },
      { publicUrl: "https://a.example.net", gateway: { name: "public" }, access: restricted },
    ],
    silent: [
      { ...withIngress, access: { ...restricted, proxies } },
      { ...withIngress, access: { ...restricted, networkPolicy: false } },
      { ...withIngress, access: {} },
      { access: restricted },
      withIngress,
    ],
  },
  "a restore volume that several replicas mount": {
    text: /^restore\.repository\.volume .* 3 replicas.*"ReadWriteMany".*`replicas: 1`/,
    given: [{ ...scenarios["replicas"], ...volume }],
    silent: [volume, scenarios["replicas"] ?? minimal],
  },
  "a package signing key downloaded over HTTP": {
    text: /^(image\.build|enrolment)\.packageKey: "http:.*" .*https/,
    given: [
      { image: withKey("http://a.example/key") },
      { enrolment: { packageKey: "http://a.example/k" } },
    ],
    silent: [
      { image: withKey("https://a.example/key") },
      { image: withKey("http://localhost:80/key") },
    ],
  },
  "a version that differs from the image tag": {
    text: /^version: "7[.]4[.]0" .*image\.reference, "v?7\./,
    given: ["one:7.4.1", "one:v7.2", "one:7.4.1-2@sha256:" + "a".repeat(64)].map(withReference),
    silent: ["one:7.4.0", "one:7.4", "one:7.4.0-ours", "one:3.1", "one:2026.12", "one"].map(
      withReference,
    ),
  },
  "a publicUrl on a port that nothing listens on": {
    text: /^publicUrl: .*"https:\/\/cloud\.example\.net:2616".*`ingress`/,
    given: [{ ...loadBalancer, publicUrl: "https://cloud.example.net" }],
    silent: [
      { ...loadBalancer, publicUrl: "https://cloud.example.net:2616" },
      { ...loadBalancer, ...withIngress },
      { publicUrl: "https://cloud.example.net" },
    ],
  },
  "a forwarded SSH key": {
    text: /^forwardSshKey: true lets root on any host /,
    given: [{ forwardSshKey: true }],
    silent: [{ forwardSshKey: false }],
  },
};

describe("input warnings", () => {
  for (const [description, { text, given, silent }] of Object.entries(cases)) {
    it(`report ${description}`, () => {
      for (const args of given) {
        const [warning, ...others] = warnings(args);
        expect(warning, JSON.stringify(args)).to.match(text);
        expect(others).to.deep.equal([]);
      }
      for (const args of silent) expect(warnings(args), JSON.stringify(args)).to.deep.equal([]);
    });
  }

  it("mention an unset hostname in the SSH port warning only if it is unset", () => {
    expect(warnings(nodePort)[0]).to.contain("which is unset");
    expect(warnings({ ...nodePort, hostname: "n1" })[0]).not.to.contain("unset");
  });
});
