import type { Api } from "../../kubernetes/client";
import { namespaceOf } from "../../kubernetes/objectMeta";
import { objectsOf } from "../../pulumi/desiredState";
import { type JsonObject, objectAt, textAt, textsAt, valueAt } from "../../util/json";
import { conditionOf, type Subject } from "../context";
import { ok, fails, warning, type Finding } from "../result";

const certManager = "cert-manager.io";

/** A cert-manager issuer that the stack references. */
interface IssuerRef {
  readonly name: string;
  readonly kind: string;
  readonly group: string;
  readonly namespace: string | undefined;
  /** The input that names the issuer. */
  readonly property: string;
  /** True if the certificate includes cluster-internal names. */
  readonly signsInternal: boolean;
}

/** Checks that the issuers of the stack's certificates exist and are ready. */
export async function issuerFindings({ api, stack }: Subject): Promise<Finding[]> {
  const used = [
    ...objectsOf(stack, "Certificate").map(getCertificateIssuer),
    ...objectsOf(stack, "Ingress").flatMap(listIngressIssuers),
  ];
  const distinct = new Map(used.map((issuer) => [JSON.stringify(issuer), issuer]));
  return Promise.all([...distinct.values()].map((issuer) => checkIssuer(api, issuer)));
}

function getCertificateIssuer(certificate: JsonObject): IssuerRef {
  const issuer = objectAt(certificate, "spec", "issuerRef");
  return {
    name: textAt(issuer, "name") ?? "",
    kind: textAt(issuer, "kind") ?? "Issuer",
    group: textAt(issuer, "group") ?? certManager,
    namespace: namespaceOf(certificate),
    property: "tls.issuer",
    signsInternal: textsAt(certificate, "spec", "dnsNames").includes("localhost"),
  };
}

function listIngressIssuers(ingress: JsonObject): IssuerRef[] {
  const getAnnotation = (key: string): string | undefined =>
    textAt(ingress, "metadata", "annotations", `${certManager}/${key}`);
  const clusterIssuer = getAnnotation("cluster-issuer");
  const name = clusterIssuer ?? getAnnotation("issuer");
  if (name === undefined) return [];
  const kind = clusterIssuer ? "ClusterIssuer" : (getAnnotation("issuer-kind") ?? "Issuer");
  const group = getAnnotation("issuer-group") ?? certManager;
  const namespace = namespaceOf(ingress);
  return [{ name, kind, group, namespace, property: "ingress.issuer", signsInternal: false }];
}

async function checkIssuer(api: Api, issuer: IssuerRef): Promise<Finding> {
  const { name, kind, group, property, signsInternal } = issuer;
  const apiVersion = `${certManager}/v1`;
  if ((await api.resource(apiVersion, "Certificate")) === undefined) {
    return fails(`${property} needs cert-manager, which isn't installed. Install cert-manager.`);
  }
  if (group !== certManager) return ok(`Skipped external issuer ${kind} ${name} (${group}).`);
  const namespace = kind === "ClusterIssuer" ? undefined : issuer.namespace;
  const title = `${kind} ${name}${namespace === undefined ? "" : ` in namespace ${namespace}`}`;
  const found = await api.find({ apiVersion, kind, name, namespace });
  if (!found) return fails(`${title} was not found. Create it, or correct ${property}.`);
  if (signsInternal && valueAt(found, "spec", "acme") !== undefined) {
    return fails(
      `${title} uses a public CA (ACME), which can't sign cluster-internal names. Set tls.publicNames: true.`,
    );
  }
  const { isTrue, message } = conditionOf(found, "Ready");
  const effect = "`up` fails if no certificate is issued within tls.timeoutSeconds.";
  return isTrue ? ok(`${title} is ready.`) : warning(`${title} isn't ready${message}. ${effect}`);
}
