import {
  checkCertificates,
  checkIssuers,
} from "../../../../../../cli/lib/preflight/network/certificates";
import { checkIngress } from "../../../../../../cli/lib/preflight/network/ingress";
import type { JsonObject } from "../../../../../../cli/lib/util/json";
import { buildFrontEndStatefulSet, buildKubeObject } from "../../../../../support/cli/desiredState";
import {
  describePreflightCheck,
  type PreflightCase,
  type ApiServerOverrides,
} from "../../../../../support/cli/preflightCases";
import { useTools } from "../../../../../support/mocha/tools";
import { TestCa, type CertificateFiles } from "../../../../../support/util/testCa";

const ingress = (spec: JsonObject, annotations: JsonObject = {}): JsonObject =>
  buildKubeObject("Ingress", "one", { metadata: { annotations }, spec });
const ingressClass = (name: string, annotations: JsonObject = {}): JsonObject =>
  buildKubeObject("IngressClass", name, { metadata: { annotations } });
const route = (parent: JsonObject): JsonObject =>
  buildKubeObject("HTTPRoute", "one", { spec: { parentRefs: [{ name: "public", ...parent }] } });
const gateway = (namespace: string, status = "True", message = ""): JsonObject =>
  buildKubeObject("Gateway", "public", {
    metadata: { namespace },
    spec: { listeners: [{ name: "https" }] },
    status: { conditions: [{ type: "Programmed", status, message }] },
  });
const withoutApi = (group: string): ApiServerOverrides => ({ refuses: [group, 404, "not found"] });
const defaultClass = ingressClass("nginx", {
  "ingressclass.kubernetes.io/is-default-class": "true",
});

describePreflightCheck("Ingress and Gateway", checkIngress, [
  [buildKubeObject("Service", "one"), [], ""],
  [
    ingress({ ingressClassName: "haproxy" }),
    ingressClass("haproxy"),
    /^ok .* IngressClass haproxy exists\./,
  ],
  [ingress({}), [ingressClass("haproxy"), defaultClass], /^ok .*IngressClass nginx exists\./],
  [
    ingress({ ingressClassName: "nginx" }),
    [],
    /^fails .*IngressClass nginx was not found .*: none\)/,
  ],
  [ingress({}), ingressClass("haproxy"), /^fails .*no default .*\(available: haproxy\)\. Set /],
  [route({ sectionName: "https" }), gateway("one"), /^ok .* Gateway public in namespace one is/],
  [route({ namespace: "far" }), [gateway("one"), gateway("far")], /^ok .* in namespace far is/],
  [route({}), [], /^fails .*Gateway public in namespace one was not found/],
  [route({ sectionName: "web" }), gateway("one"), /^fails .*no listener web \(available: https\)/],
  [route({}), gateway("one", "False", "no address"), /^warning .*ready yet \(no address\)/],
  [route({}), [], /^fails .*Install the Gateway API/, withoutApi("gateway.networking")],
]);

const certificate = (kind: string, more: JsonObject = {}, ...dnsNames: string[]): JsonObject =>
  buildKubeObject("Certificate", "one-tls", {
    spec: { issuerRef: { name: "letsencrypt", kind, group: "cert-manager.io", ...more }, dnsNames },
  });
const issuer = (kind: string, status = "True", spec: JsonObject = {}): JsonObject =>
  buildKubeObject(kind, "letsencrypt", {
    spec,
    status: { conditions: [{ type: "Ready", status, message: "no account" }] },
  });
const acme = issuer("Issuer", "True", { acme: { server: "https://acme.example.net" } });
const signedBy = (annotation: string): JsonObject => ingress({}, { [annotation]: "web" });

describePreflightCheck("cert-manager issuers", checkIssuers, [
  [ingress({}), [], ""],
  [certificate("ClusterIssuer"), issuer("ClusterIssuer"), /^ok .*: ClusterIssuer letsencrypt is/],
  [certificate("Issuer"), issuer("Issuer"), /^ok .*: Issuer letsencrypt in namespace one is ready/],
  [
    certificate("ClusterIssuer"),
    [],
    /^fails .*ClusterIssuer letsencrypt was not found.* tls\.issuer/,
  ],
  [certificate("Issuer"), [], /^fails .*Issuer letsencrypt in namespace one was not found/],
  [certificate("Issuer"), issuer("Issuer", "False"), /^warning .*isn't ready \(no account\)/],
  [certificate("Issuer", {}, "a.example", "localhost"), acme, /^fails .*Set tls\.publicNames/],
  [certificate("Issuer", {}, "a.example"), acme, /^ok /],
  [
    signedBy("cert-manager.io/cluster-issuer"),
    [],
    /ClusterIssuer web was not found.* ingress\.issuer\./,
  ],
  [signedBy("cert-manager.io/issuer"), [], /: Issuer web in namespace one was not found/],
  [certificate("Issuer"), [], /^fails .*needs cert-manager, which/, withoutApi("cert-manager.io")],
  [certificate("Own", { group: "awspca" }), [], /^ok .*Skipped .* Own letsencrypt \(awspca\)/],
]);

const ca = new TestCa();

const frontEnd = buildFrontEndStatefulSet({
  volumes: [
    { name: "credentials", secret: { secretName: "one-credentials" } },
    { name: "certificate", secret: { secretName: "web" } },
  ],
});
const tlsSpec = { tls: [{ hosts: ["cloud.example.net"], secretName: "web" }] };

function buildSecret(files: Partial<CertificateFiles>): JsonObject {
  const entries = Object.entries(files);
  const data = entries.map(([key, text]) => [key, Buffer.from(text).toString("base64")]);
  return buildKubeObject("Secret", "web", { data: Object.fromEntries(data) as JsonObject });
}
const validFor =
  (days: number, name = "cloud.example.net") =>
  async (): Promise<JsonObject> =>
    buildSecret(await ca.issue([name], days));

let issued: Promise<CertificateFiles> | undefined;
const good = (): Promise<CertificateFiles> => (issued ??= ca.issue(["cloud.example.net"], 400));
const valid = async (): Promise<JsonObject> => buildSecret(await good());
const keyOnly = async (): Promise<JsonObject> =>
  buildSecret({ "tls.key": (await good())["tls.key"] });
const withAnotherKey = async (): Promise<JsonObject> =>
  buildSecret({ ...(await ca.issue(["a.example"])), "tls.key": (await good())["tls.key"] });

const withoutUserSecret: readonly (JsonObject | JsonObject[])[] = [
  buildFrontEndStatefulSet(),
  [frontEnd, buildKubeObject("Certificate", "one-tls", { spec: { secretName: "web" } })],
  [frontEnd, buildKubeObject("Secret", "web")],
  ingress(tlsSpec, { "cert-manager.io/cluster-issuer": "letsencrypt" }),
];

describe("with certificates from a test CA", () => {
  useTools("bash", "openssl");

  describePreflightCheck("user-supplied certificates", checkCertificates, [
    ...withoutUserSecret.map((desired): PreflightCase => [desired, [], ""]),
    [frontEnd, valid, /^ok .*Secret web in namespace one is valid until \d{4}-\d\d-\d\d\.\n$/],
    [ingress(tlsSpec), valid, /^ok /],
    [
      frontEnd,
      [],
      /^fails .*Secret web in namespace one was not found.*correct tls\.certificateSecret\./,
    ],
    [ingress(tlsSpec), [], /^fails .*Secret web .*not found.*correct ingress\.tlsSecret\./],
    [frontEnd, keyOnly, /^fails .*tls\.crt of Secret web .* isn't a certificate/],
    [frontEnd, withAnotherKey, /^fails .*doesn't match tls\.crt/],
    [ingress(tlsSpec), validFor(400, "a.example"), /^fails .*doesn't cover cloud\.example\.net\./],
    [frontEnd, validFor(2), /^warning .*expires on \d{4}-\d\d-\d\d\. Renew it/],
    [frontEnd, validFor(0), /^fails .*expired on /],
    [frontEnd, [], /^warning .*you may not read/, { refuses: ["/secrets/", 403, "forbidden"] }],
  ]);
});
