import { certificateFindings } from "../../../../../../cli/lib/preflight/network/certificates";
import { edgeFindings } from "../../../../../../cli/lib/preflight/network/ingress";
import { issuerFindings } from "../../../../../../cli/lib/preflight/network/issuers";
import type { JsonObject } from "../../../../../../cli/lib/util/json";
import { Authority, type CertificateFiles } from "../../../../../support/authority";
import { frontEndOf, objectOf } from "../../../../../support/declaredStack";
import { doctorSays, type Look, type Special } from "../../../../../support/looks";

const ingress = (spec: JsonObject, annotations: JsonObject = {}): JsonObject =>
  objectOf("Ingress", "one", { metadata: { annotations }, spec });
const classOf = (name: string, annotations: JsonObject = {}): JsonObject =>
  objectOf("IngressClass", name, { metadata: { annotations } });
const route = (parent: JsonObject): JsonObject =>
  objectOf("HTTPRoute", "one", { spec: { parentRefs: [{ name: "public", ...parent }] } });
const gateway = (namespace: string, status = "True", message = ""): JsonObject =>
  objectOf("Gateway", "public", {
    metadata: { namespace },
    spec: { listeners: [{ name: "https" }] },
    status: { conditions: [{ type: "Programmed", status, message }] },
  });
const unknown = (group: string): Special => ({ refuses: [group, 404, "not found"] });
const standard = classOf("nginx", { "ingressclass.kubernetes.io/is-default-class": "true" });

doctorSays("the name of Sunstone", edgeFindings, [
  [objectOf("Service", "one"), [], ""],
  [
    ingress({ ingressClassName: "haproxy" }),
    classOf("haproxy"),
    /^ok .* ingress class haproxy exists\./,
  ],
  [ingress({}), [classOf("haproxy"), standard], /^ok .*ingress class nginx exists\./],
  [ingress({ ingressClassName: "nginx" }), [], /^fails .*no ingress class nginx .*: none\);/],
  [ingress({}), classOf("haproxy"), /^fails .*no default .*\(existing: haproxy\); set /],
  [route({ sectionName: "https" }), gateway("one"), /^ok .* Gateway public in namespace one is/],
  [route({ namespace: "far" }), [gateway("one"), gateway("far")], /^ok .* in namespace far is/],
  [route({}), [], /^fails .*there is no Gateway public in namespace one/],
  [route({ sectionName: "web" }), gateway("one"), /^fails .*no listener web \(existing: https\);/],
  [route({}), gateway("one", "False", "no address"), /^warning .*ready yet \(no address\)/],
  [route({}), [], /^fails .*has no Gateway of .*; install/, unknown("gateway.networking")],
]);

const certificate = (kind: string, more: JsonObject = {}, ...dnsNames: string[]): JsonObject =>
  objectOf("Certificate", "one-tls", {
    spec: { issuerRef: { name: "letsencrypt", kind, group: "cert-manager.io", ...more }, dnsNames },
  });
const issuer = (kind: string, status = "True", spec: JsonObject = {}): JsonObject =>
  objectOf(kind, "letsencrypt", {
    spec,
    status: { conditions: [{ type: "Ready", status, message: "no account" }] },
  });
const acme = issuer("Issuer", "True", { acme: { server: "https://acme.example.net" } });
const signedBy = (annotation: string): JsonObject => ingress({}, { [annotation]: "web" });

doctorSays("who signs certificates", issuerFindings, [
  [ingress({}), [], ""],
  [certificate("ClusterIssuer"), issuer("ClusterIssuer"), /^ok .*: ClusterIssuer letsencrypt is/],
  [certificate("Issuer"), issuer("Issuer"), /^ok .*: Issuer letsencrypt in namespace one is ready/],
  [certificate("ClusterIssuer"), [], /^fails .*no ClusterIssuer letsencrypt; create it, .* tls/],
  [certificate("Issuer"), [], /^fails .*no Issuer letsencrypt in namespace one; create/],
  [certificate("Issuer"), issuer("Issuer", "False"), /^warning .*isn't ready \(no account\);/],
  [certificate("Issuer", {}, "a.example", "localhost"), acme, /^fails .*set tls\.publicNames/],
  [certificate("Issuer", {}, "a.example"), acme, /^ok /],
  [signedBy("cert-manager.io/cluster-issuer"), [], /no ClusterIssuer web; .* ingress\.issuer\./],
  [signedBy("cert-manager.io/issuer"), [], /there is no Issuer web in namespace one;/],
  [certificate("Issuer"), [], /^fails .*needs cert-manager, which/, unknown("cert-manager.io")],
  [certificate("Own", { group: "awspca" }), [], /^ok .*Own letsencrypt of awspca isn't checked/],
]);

const authority = new Authority();

const front = frontEndOf({
  volumes: [
    { name: "credentials", secret: { secretName: "one-credentials" } },
    { name: "certificate", secret: { secretName: "web" } },
  ],
});
const named = { tls: [{ hosts: ["cloud.example.net"], secretName: "web" }] };

function secretOf(files: Partial<CertificateFiles>): JsonObject {
  const entries = Object.entries(files);
  const data = entries.map(([key, text]) => [key, Buffer.from(text).toString("base64")]);
  return objectOf("Secret", "web", { data: Object.fromEntries(data) as JsonObject });
}
const lasting =
  (days: number, name = "cloud.example.net") =>
  async (): Promise<JsonObject> =>
    secretOf(await authority.issue([name], days));

let issued: Promise<CertificateFiles> | undefined;
const good = (): Promise<CertificateFiles> =>
  (issued ??= authority.issue(["cloud.example.net"], 400));
const valid = async (): Promise<JsonObject> => secretOf(await good());
const keyOnly = async (): Promise<JsonObject> => secretOf({ "tls.key": (await good())["tls.key"] });
const withAnotherKey = async (): Promise<JsonObject> =>
  secretOf({ ...(await authority.issue(["a.example"])), "tls.key": (await good())["tls.key"] });

const made: readonly (JsonObject | JsonObject[])[] = [
  frontEndOf(),
  [front, objectOf("Certificate", "one-tls", { spec: { secretName: "web" } })],
  [front, objectOf("Secret", "web")],
  ingress(named, { "cert-manager.io/cluster-issuer": "letsencrypt" }),
];

doctorSays("certificates of the user's", certificateFindings, [
  ...made.map((declared): Look => [declared, [], ""]),
  [front, valid, /^ok .*Secret web in namespace one is valid until \d{4}-\d\d-\d\d\.\n$/],
  [ingress(named), valid, /^ok /],
  [front, [], /^fails .*no Secret web in namespace one; .*correct tls\.certificateSecret\./],
  [ingress(named), [], /^fails .*there is no Secret web .*correct ingress\.tlsSecret\./],
  [front, keyOnly, /^fails .*tls\.crt of Secret web .* isn't a certificate;/],
  [front, withAnotherKey, /^fails .*isn't the key of its tls\.crt/],
  [ingress(named), lasting(400, "a.example"), /^fails .*doesn't cover cloud\.example\.net;/],
  [front, lasting(2), /^warning .*expires on \d{4}-\d\d-\d\d; renew it/],
  [front, lasting(0), /^fails .*expired on /],
  [front, [], /^warning .*this user may not read/, { refuses: ["/secrets/", 403, "forbidden"] }],
]);
