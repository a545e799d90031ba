import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { getPortNumber, sunstonePath } from "../daemons";
import {
  annotate,
  certManagerGroup,
  getClientSelector,
  getCommonName,
  type IssuerSettings,
  getObjectAnnotations,
  buildObjectMetadata,
  type Scope,
  skipAwait,
} from "../kubernetes";
import { type AccessSettings, allowPeers, hasIngressOrGateway } from "../network";
import type { PodPart } from "../pod";
import { mapInput } from "../validation";
import type { PublicUrlSettings, SunstoneGateway, SunstoneIngressSettings } from "./publicUrl";

type IngressSpec = k8s.types.input.networking.v1.IngressSpec;
type Annotations = Record<string, pulumi.Input<string>>;

interface SunstoneSettings extends PublicUrlSettings {
  readonly access?: AccessSettings;
  readonly replicas: number;
}

/** Routes the host of `publicUrl` to FireEdge through an Ingress or an HTTPRoute, if either is configured. */
export function createSunstoneRouting(scope: Scope, settings: SunstoneSettings): void {
  const { name, opts } = scope;
  const { publicUrl, ingress, gateway, access } = settings;
  if (publicUrl === undefined || (ingress === undefined && gateway === undefined)) return;
  const host = mapInput(publicUrl, (url) => new URL(url).hostname);
  const backend = getBackendName(name);
  createBackend(scope, settings.replicas, backend);
  allowPeers(scope, access, backend, access?.proxies, ["fireedge"]);
  if (ingress !== undefined) {
    const spec = mapInput(publicUrl, (url) => {
      const { hostname, protocol } = new URL(url);
      return buildIngressSpec(name, hostname, protocol === "https:", ingress);
    });
    const annotations = mapInput(host, (hostname) => ({
      ...getObjectAnnotations(scope),
      ...buildIngressAnnotations(name, hostname, ingress),
    }));
    const metadata = { ...buildObjectMetadata(name, scope), annotations };
    new k8s.networking.v1.Ingress(name, { metadata, spec }, opts);
  }
  if (gateway !== undefined) {
    const kind = { apiVersion: "gateway.networking.k8s.io/v1", kind: "HTTPRoute" };
    const spec = buildHttpRouteSpec(backend, host, gateway);
    const metadata = buildObjectMetadata(name, scope);
    new k8s.apiextensions.CustomResource(name, { ...kind, metadata, spec }, opts);
  }
}

/** Tells FireEdge's gate the scheme of a route, so that the gate redirects what a plain listener forwards. */
export function buildRoutingPart(settings: PublicUrlSettings): PodPart {
  const { publicUrl } = settings;
  if (publicUrl === undefined || !hasIngressOrGateway(settings)) return {};
  const value = mapInput(publicUrl, (url) => new URL(url).protocol.replace(":", ""));
  const env = [{ name: "OPENNEBULA_PUBLIC_SCHEME", value }];
  return { byDaemon: (daemon) => (daemon === "fireedge" ? { env } : {}) };
}

function getBackendName(name: string): string {
  return `${name}-fireedge`;
}

// Traefik drops a terminating pod, although it serves until its drain ends. kube-proxy keeps the pod, so Traefik must
// use the cluster IP. The first annotation applies to an Ingress, and the second to an HTTPRoute.
const clusterIpRouting = {
  "traefik.ingress.kubernetes.io/service.nativelb": "true",
  "traefik.io/service.nativelb": "true",
};

// Creates a plain HTTP Service for the Ingress or Gateway, because with TLS the external Service has no plain port.
function createBackend(scope: Scope, replicas: number, backend: string): void {
  const number = getPortNumber("fireedge");
  const port = { name: "fireedge", port: number, targetPort: "fireedge", protocol: "TCP" };
  const spec = {
    type: "ClusterIP",
    publishNotReadyAddresses: true,
    selector: getClientSelector({ name: scope.name, replicas }),
    ports: [port],
  };
  new k8s.core.v1.Service(
    backend,
    { metadata: annotate(buildObjectMetadata(backend, scope), clusterIpRouting), spec },
    scope.opts,
  );
}

// FireEdge redirects the root path to Sunstone.
const paths = [
  { path: `/${sunstonePath.split("/")[1] ?? ""}`, isPrefix: true },
  { path: "/", isPrefix: false },
] as const;

export function buildIngressSpec(
  name: string,
  host: string,
  isEncrypted: boolean,
  { className, issuer, tlsSecret }: SunstoneIngressSettings,
): IngressSpec {
  const service = { name: getBackendName(name), port: { name: "fireedge" } };
  const secretName = tlsSecret ?? (issuer === undefined ? undefined : `${name}-ingress-tls`);
  return {
    ingressClassName: className,
    rules: [
      {
        host,
        http: {
          paths: paths.map(({ path, isPrefix }) => ({
            path,
            pathType: isPrefix ? "Prefix" : "Exact",
            backend: { service },
          })),
        },
      },
    ],
    tls: isEncrypted ? [{ hosts: [host], secretName }] : undefined,
  };
}

/** Builds the Ingress annotations, which keep idle consoles open for an hour and allow uploads of any size. */
export function buildIngressAnnotations(
  name: string,
  host: string,
  { annotations, issuer }: SunstoneIngressSettings,
): Annotations {
  return {
    // Annotations for the ingress-nginx controller.
    "nginx.ingress.kubernetes.io/proxy-body-size": "0",
    "nginx.ingress.kubernetes.io/proxy-request-buffering": "off",
    "nginx.ingress.kubernetes.io/proxy-read-timeout": "3600",
    "nginx.ingress.kubernetes.io/proxy-send-timeout": "3600",
    // Annotations for the NGINX Ingress Controller by F5.
    "nginx.org/client-max-body-size": "0",
    "nginx.org/proxy-read-timeout": "3600s",
    "nginx.org/proxy-send-timeout": "3600s",
    "nginx.org/websocket-services": getBackendName(name),
    // Annotations for both HAProxy controllers, which by default don't limit the size of uploads.
    "haproxy.org/timeout-server": "3600s",
    "haproxy-ingress.github.io/timeout-server": "3600s",
    ...(issuer && buildIssuerAnnotations(issuer, host)),
    // Don't wait for the Ingress address, because some controllers never report one and nothing needs it.
    ...skipAwait,
    ...annotations,
  };
}

function buildIssuerAnnotations(issuer: IssuerSettings, host: string): Annotations {
  const { name, kind, group, keyAlgorithm } = issuer;
  const commonName = getCommonName(issuer, [host]);
  const isExternalIssuer = group !== certManagerGroup;
  const key = !isExternalIssuer && kind === "ClusterIssuer" ? "cluster-issuer" : "issuer";
  return {
    [`cert-manager.io/${key}`]: name,
    ...(isExternalIssuer && {
      "cert-manager.io/issuer-kind": kind,
      "cert-manager.io/issuer-group": group,
    }),
    ...(keyAlgorithm && { "cert-manager.io/private-key-algorithm": keyAlgorithm }),
    ...(commonName !== undefined && { "cert-manager.io/common-name": commonName }),
  };
}

export function buildHttpRouteSpec(
  backend: string,
  host: pulumi.Input<string>,
  { name, namespace, sectionName }: SunstoneGateway,
) {
  return {
    parentRefs: [{ name, namespace, sectionName }],
    hostnames: [host],
    rules: [
      {
        matches: paths.map(({ path, isPrefix }) => ({
          path: { type: isPrefix ? "PathPrefix" : "Exact", value: path },
        })),
        backendRefs: [{ name: backend, port: getPortNumber("fireedge") }],
        // Disables the timeout, because image uploads can take arbitrarily long.
        timeouts: { request: "0s" },
      },
    ],
  };
}
