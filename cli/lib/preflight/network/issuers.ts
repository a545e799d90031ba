import type { Api } from "../../kubernetes/client";
import { namespaceOf } from "../../kubernetes/objectMeta";
import { objectsOf } from "../../pulumi/desiredState";
import { type JsonObject, objectAt, textAt, textsAt, valueAt } from "../../util/json";
import { conditionOf, type Subject } from "../context";
import { ok, fails, warning, type Finding } from "../result";

const certManager = "cert-manager.io";

/** An issuer that the stack uses. */
interface UsedIssuer {
  readonly name: string;
  readonly kind: string;
  readonly group: string;
  readonly namespace: string | undefined;
  /** Argument that names it. */
  readonly property: string;
  /** Its certificate is for names that exist only in the cluster. */
  readonly signsInternal: boolean;
}

/** Checks whether the issuers of the stack's certificates exist and are ready. */
export async function issuerFindings({ api, stack }: Subject): Promise<Finding[]> {
  const used = [
    ...objectsOf(stack, "Certificate").map(issuerOfCertificate),
    ...objectsOf(stack, "Ingress").flatMap(issuerOfIngress),
  ];
  const distinct = new Map(used.map((issuer) => [JSON.stringify(issuer), issuer]));
  return Promise.all([...distinct.values()].map((issuer) => issuerFinding(api, issuer)));
}

function issuerOfCertificate(certificate: JsonObject): UsedIssuer {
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

function issuerOfIngress(ingress: JsonObject): UsedIssuer[] {
  const annotation = (key: string): string | undefined =>
    textAt(ingress, "metadata", "annotations", `${certManager}/${key}`);
  const cluster = annotation("cluster-issuer");
  const name = cluster ?? annotation("issuer");
  if (name === undefined) return [];
  return [
    {
      name,
      kind: cluster === undefined ? (annotation("issuer-kind") ?? "Issuer") : "ClusterIssuer",
      group: annotation("issuer-group") ?? certManager,
      namespace: namespaceOf(ingress),
      property: "ingress.issuer",
      signsInternal: false,
    },
  ];
}

async function issuerFinding(api: Api, issuer: UsedIssuer): Promise<Finding> {
  const { name, kind, group, property, signsInternal } = issuer;
  const apiVersion = `${certManager}/v1`;
  if ((await api.resource(apiVersion, "Certificate")) === undefined) {
    return fails(`${property} needs cert-manager, which isn't installed; install it.`);
  }
  if (group !== certManager) return ok(`${kind} ${name} of ${group} isn't checked.`);
  const namespace = kind === "ClusterIssuer" ? undefined : issuer.namespace;
  const title = `${kind} ${name}${namespace === undefined ? "" : ` in namespace ${namespace}`}`;
  const found = await api.find({ apiVersion, kind, name, namespace });
  if (found === undefined) return fails(`there is no ${title}; create it, or correct ${property}.`);
  if (signsInternal && valueAt(found, "spec", "acme") !== undefined) {
    return fails(
      `${title} uses a public authority (ACME), which doesn't sign names of the cluster; set tls.publicNames: true.`,
    );
  }
  const { isTrue, message } = conditionOf(found, "Ready");
  return isTrue
    ? ok(`${title} is ready.`)
    : warning(
        `${title} isn't ready${message}; \`up\` waits tls.timeoutSeconds for its certificate, then fails.`,
      );
}
