import { exposedBackups } from "./backupReplication";
import { unknownSettings } from "./configuration";
import { daemonSettings, enabledDaemons } from "./daemons";
import { recoveryWarnings } from "./hypervisors";
import { nameAndTag, warnAboutUntestedVersion } from "./image";
import { repeatedIssuers } from "./login";
import {
  hasOwnAddress,
  hasOwnProxy,
  isExternal,
  ServiceType,
  unnamedCertificate,
  unreadAddress,
} from "./network";
import { unknownPlaces } from "./remotes";
import type { Settings } from "./resolve";
import { auto, errorMessage, getIfKnown } from "./validation";

/** Warnings about settings that are allowed but probably unwanted. The preview prints them with advice. */
export function warningsFor(settings: Settings): string[] {
  return [
    internalHostname(settings),
    unreachableSsh(settings),
    unreadAddress(settings.expose),
    plainOnegate(settings),
    internalNode(settings),
    unknownSettings(settings.version, settings.configurationChanges, settings),
    unreachableFrontEnd(settings),
    refusedNames(settings),
    unnamedCertificate(settings),
    unnamedController(settings),
    unansweredUrl(settings),
    unknownPlaces(settings.remotes),
    agentResources(settings),
    sharedRepository(settings),
    exposedBackups(settings),
    incompleteDaemons(settings),
    recoveryWarnings(settings),
    changeableKeys(settings),
    otherVersion(settings),
    warnAboutUntestedVersion(settings.version),
    repeatedIssuers(settings.login?.saml),
  ].flatMap((told) => told ?? []);
}

// `version` decides on upgrades of the database, so a forgotten one would announce another OpenNebula than there is.
function otherVersion({ version, image }: Settings): string | undefined {
  const { tag = "" } =
    typeof image.reference === "string" ? nameAndTag(image.reference.split("@")[0] ?? "") : {};
  const [, told = ""] = /^v?((?:[7-9]|\d{2})\.\d+(?:\.\d+)?)(?![\d.])/.exec(tag) ?? [];
  const isSame = `${version}.`.startsWith(`${told}.`) || `${told}.`.startsWith(`${version}.`);
  return told === "" || isSame
    ? undefined
    : errorMessage(
        "version",
        version,
        `is another one than image.reference has in its tag, "${tag}"; write the version of the OpenNebula in the image.`,
      );
}

// apt trusts every package that the key has signed, and nothing else says whose key it is.
function changeableKeys({ image, enrolment }: Settings): string[] {
  const ofImage = image.build?.packageKey;
  const ofHosts = enrolment.packageKey === ofImage ? undefined : enrolment.packageKey;
  const given = { "image.build.packageKey": ofImage, "enrolment.packageKey": ofHosts };
  return Object.entries(given).flatMap(([property, url]) =>
    url !== undefined && /^http:\/\/(?!localhost\b|127\.)/i.test(url)
      ? errorMessage(
          property,
          url,
          "comes without encryption, so others could replace it, and then the packages; give an https address.",
        )
      : [],
  );
}

// Hypervisors may resolve a short name, but not a name below the cluster's domain.
function isInternal({ hostname, clusterDomain }: Settings): boolean {
  return (
    typeof hostname === "string" &&
    (hostname.toLowerCase().endsWith(`.${clusterDomain}`) || /\.svc$/i.test(hostname))
  );
}

function internalHostname(settings: Settings): string | undefined {
  if (!isExternal(settings.expose) || !isInternal(settings)) return undefined;
  return errorMessage(
    "hostname",
    settings.hostname,
    "is a name inside the cluster, which hypervisors outside can't resolve to copy images; leave it out with a load balancer, or give a name they resolve.",
  );
}

function unreachableSsh({ expose, hostname }: Settings): string | undefined {
  const onPort22 = expose.hostNetwork || expose.nodePorts["ssh"] === 22;
  if (expose.type !== ServiceType.NodePort || hasOwnAddress(expose) || onPort22) return undefined;
  const unset = hostname === undefined;
  return errorMessage(
    "expose.type",
    expose.type,
    `puts SSH on a high port, while hypervisors copy images from port 22 of ${unset ? "`hostname`, which is unset and then a name inside the cluster" : "`hostname`"}; forward port 22 of that name to the node port of "ssh", or use "LoadBalancer".`,
  );
}

function internalNode({ expose, hostname }: Settings): string | undefined {
  if (!expose.hostNetwork || hasOwnAddress(expose) || hostname !== undefined) return undefined;
  return errorMessage(
    "expose.hostNetwork",
    true,
    "has hypervisors connect to the node, while `hostname` is unset and then a name inside the cluster; set `hostname` to a name or address under which hypervisors reach the node.",
  );
}

// The address may belong to a proxy outside of this stack, so this is only a warning.
function plainOnegate({ onegateEndpoint, services, tls, tproxy }: Settings): string | undefined {
  const isPlain = typeof onegateEndpoint === "string" && onegateEndpoint.startsWith("http:");
  if (!isPlain || tls === undefined || tproxy.enabled) return undefined;
  if (!daemonSettings(services, "onegate").enabled) return undefined;
  return errorMessage(
    "onegateEndpoint",
    onegateEndpoint,
    "has virtual machines speak HTTP, while OneGate speaks only TLS with `tls`; write https and have them trust the certificate, or use `tproxy`.",
  );
}

// With neither address given, hypervisors reach the Service's address in the cluster; with both, there is a way that the
// arguments don't show.
function unreachableFrontEnd(settings: Settings): string | undefined {
  const { expose, hostname, monitorAddress } = settings;
  const hypervisors = getIfKnown(settings.hypervisors) ?? [];
  const isMonitored = monitorAddress !== undefined && monitorAddress !== auto;
  const isFound = hostname !== undefined && hostname !== auto && !isInternal(settings);
  const isUnset = hostname === undefined && monitorAddress === undefined;
  if (hypervisors.length === 0 || isExternal(expose) || isUnset || (isMonitored && isFound)) {
    return undefined;
  }
  return errorMessage(
    "hypervisors",
    hypervisors.map(({ name }) => name),
    `can't reach the front-end: monitorAddress is ${stated(monitorAddress)}, and hostname is ${stated(hostname)}; leave both out if the hypervisors are nodes of the cluster, or use expose.type "LoadBalancer", or give both addresses if there is another way to the pod.`,
  );
}

// Only the cluster knows what an issuer is; its name often says so.
function refusedNames({ tls }: Settings): string | undefined {
  const name = getIfKnown(tls?.issuer?.name);
  if (name === undefined || tls?.publicNames === true) return undefined;
  if (!/lets-?encrypt|acme|zerossl/i.test(name)) return undefined;
  return errorMessage(
    "tls.issuer.name",
    name,
    "looks like a public authority (ACME), which signs no names of the cluster; set `tls.publicNames: true`.",
  );
}

// Without `clientRanges` and `tls`, everybody reaches FireEdge's port, and so does the controller.
function unnamedController(settings: Settings): string | undefined {
  const { access, tls } = settings;
  if (access?.networkPolicy !== true || access.proxies !== undefined) return undefined;
  const isClosed = access.clientRanges !== undefined || tls !== undefined;
  if (!hasOwnProxy(settings) || !isClosed) return undefined;
  return 'access.proxies is unset, so a controller of `ingress` or `gateway` reaches Sunstone unless it runs in the network of its node (hostNetwork); name the controller: [{ namespace: "ingress-nginx" }], or [{ range: … }] with the address range of the nodes.';
}

// Another proxy may lead to the Service, so this is only a warning.
function unansweredUrl(settings: Settings): string | undefined {
  const { ingress, gateway, expose, tls } = settings;
  const publicUrl = getIfKnown(settings.publicUrl);
  if (publicUrl === undefined || ingress !== undefined || gateway !== undefined) return undefined;
  const { port, origin } = new URL(publicUrl);
  if (port !== "" || !hasOwnAddress(expose)) return undefined;
  const scheme = tls === undefined ? "http" : "https";
  return errorMessage(
    "publicUrl",
    publicUrl,
    `leads to a port at which the front-end doesn't answer; write "${origin.replace(/^https?/, scheme)}:2616", or add \`ingress\`, unless a proxy of yours leads there.`,
  );
}

function agentResources({ services }: Settings): string | undefined {
  const resources = services.sshAgent?.resources;
  if (resources === undefined || Object.keys(resources).length === 0) return undefined;
  return "services.sshAgent.resources has no effect, because the SSH agent runs in the container of the SSH server; set `services.sshd.resources` for both.";
}

// Only the cluster knows the access mode of an existing claim.
function sharedRepository({ replicas, restore }: Settings): string | undefined {
  if (replicas === 1 || restore?.repository.volume === undefined) return undefined;
  return `restore.repository.volume is mounted by each of ${replicas} replicas, and one that isn't "ReadWriteMany" leaves those on other nodes waiting; copy the repository to such a volume, to S3 or SFTP, or restore with \`replicas\` 1 and raise it afterwards.`;
}

// The content of a user's own image isn't known.
function incompleteDaemons({ image, services }: Settings): string[] {
  if (image.build === undefined) return [];
  return enabledDaemons({ services }).flatMap(({ key, lacks }) =>
    lacks === undefined ? [] : [errorMessage(`services.${key}.enabled`, true, lacks)],
  );
}

function stated(value: unknown): string {
  if (value === undefined) return "unset";
  return typeof value === "string" ? JSON.stringify(value) : "known later";
}
