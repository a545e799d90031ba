import { listEffectWarnings, warnAboutUnknownSettings } from "./configuration";
import { listEnabledDaemons } from "./daemons";
import { checkVaultAnnotations } from "./extras";
import { getRecoveryWarnings } from "./hypervisors";
import { isLoginFor, splitNameAndTag, warnAboutUntestedVersion } from "./image";
import { listIneffectiveInputs } from "./ineffectiveInputs";
import { isEverDue } from "./kubernetes";
import { getDuplicateIssuerWarnings } from "./login";
import {
  checkFrontEndReachable,
  checkHostNetworkHostname,
  checkInternalHostname,
  checkSshNodePort,
  hasExternalAddress,
  hasIngressOrGateway,
  listAddressContradictions,
  listCertificateNameWarnings,
  listGkeAddressWarnings,
  listNodeSshWarnings,
} from "./network";
import { fileRoots, getUnknownRemotesWarnings } from "./remotes";
import type { Settings } from "./resolve";
import { formatViolation, getIfKnown, getOfflineContext } from "./validation";

/** Returns warnings about settings that are valid but probably unintended. */
export function collectWarnings(settings: Settings): string[] {
  return [
    checkMonitoringAuthentication(settings),
    checkInternalHostname(settings),
    checkSshNodePort(settings),
    // A hook logs these when the Service gets its address. `diff` runs no hooks, and shows only new warnings itself.
    getOfflineContext()?.key === undefined ? [] : listNodeSshWarnings(settings.expose),
    listGkeAddressWarnings(settings.expose),
    checkVaultAnnotations(settings.annotations),
    checkHostNetworkHostname(settings),
    listSettingWarnings(settings),
    listIneffectiveInputs(settings),
    checkFrontEndReachable(settings),
    listAddressContradictions(settings),
    checkAcmeIssuer(settings),
    listCertificateNameWarnings(settings),
    checkIngressControllerAccess(settings),
    checkPublicUrlPort(settings),
    getUnknownRemotesWarnings(settings.remotes),
    listScheduleWarnings(settings),
    checkRestoreVolume(settings),
    checkKeyForwarding(settings),
    listDaemonWarnings(settings),
    getRecoveryWarnings(settings),
    checkPackageKeyUrls(settings),
    checkPackageLogin(settings),
    checkImageTagVersion(settings),
    warnAboutUntestedVersion(settings.version),
    getDuplicateIssuerWarnings(settings.login?.saml),
  ].flatMap((warnings) => warnings ?? []);
}

function listSettingWarnings(settings: Settings): string[] {
  const { version, configurationChanges } = settings;
  const addedFiles = (["remotes", "configFiles"] as const).flatMap((input) =>
    settings[input].map(({ path }) => `${fileRoots[input]}/${path}`),
  );
  return [
    ...warnAboutUnknownSettings(version, configurationChanges, settings, addedFiles),
    ...listEffectWarnings(settings),
  ];
}

// Only warns, because such a date is also a common way to run a CronJob on demand only.
function listScheduleWarnings({ backup, vmBackup, showback }: Settings): string[] {
  const schedules = {
    "backup.schedule": backup?.schedule,
    "backup.datastoresSchedule": backup?.datastoresSchedule,
    "backup.verify.schedule": backup?.verify.schedule,
    "backup.copy.schedule": backup?.copy?.schedule,
    "vmBackup.schedule": vmBackup?.schedule,
    "vmBackup.trial.schedule": vmBackup?.trial.schedule,
    "vmBackup.copy.schedule": vmBackup?.copy?.schedule,
    "showback.schedule": showback.schedule,
  };
  const violation =
    "never runs, because its months have no such day. Use a date that exists. The fields are minute, hour, day, month and weekday.";
  return Object.entries(schedules).flatMap(([property, schedule]) =>
    schedule === undefined || isEverDue(schedule)
      ? []
      : formatViolation(property, schedule, violation),
  );
}

function checkKeyForwarding({ forwardSshKey }: Settings): string | undefined {
  const violation =
    "lets root on any host control the whole cloud. Remove it unless a driver or hook needs it.";
  return forwardSshKey ? formatViolation("forwardSshKey", true, violation) : undefined;
}

function checkMonitoringAuthentication({
  authenticateMonitoring,
  monitorPort,
}: Settings): string | undefined {
  if (authenticateMonitoring) return undefined;
  const violation = `lets anyone who reaches port ${monitorPort} forge the state of hosts and VMs, including guests behind a host's NAT. Remove it unless a custom sender needs it.`;
  return formatViolation("authenticateMonitoring", false, violation);
}

// Warns if the image's tag names another OpenNebula version than `version`, which controls database upgrades.
function checkImageTagVersion({ version, image }: Settings): string | undefined {
  const { tag = "" } =
    typeof image.reference === "string" ? splitNameAndTag(image.reference.split("@")[0] ?? "") : {};
  const [, tagVersion = ""] = /^v?((?:[7-9]|\d{2})\.\d+(?:\.\d+)?)(?![\d.])/.exec(tag) ?? [];
  const isSame =
    `${version}.`.startsWith(`${tagVersion}.`) || `${tagVersion}.`.startsWith(`${version}.`);
  if (tagVersion === "" || isSame) return undefined;
  const violation = `doesn't match the tag of image.reference, "${tag}". Set it to the OpenNebula version in the image.`;
  return formatViolation("version", version, violation);
}

// Warns about a package signing key that is downloaded over plain HTTP, where an attacker could replace it.
function checkPackageKeyUrls({ image, enrolment }: Settings): string[] {
  const imageKey = image.build?.packageKey;
  const hostsKey = enrolment.packageKey === imageKey ? undefined : enrolment.packageKey;
  const urls = { "image.build.packageKey": imageKey, "enrolment.packageKey": hostsKey };
  return Object.entries(urls).flatMap(([property, url]) =>
    url !== undefined && isUnencrypted(url)
      ? formatViolation(
          property,
          url,
          "is downloaded unencrypted, so an attacker could replace the signing key and the packages. Use an https URL.",
        )
      : [],
  );
}

function checkPackageLogin({
  packageLogin: login,
  image,
  enrolment,
}: Settings): string | undefined {
  if (login === undefined) return undefined;
  const format = (violation: string) =>
    formatViolation("packageLogin.repository", login.repository, violation);
  if (
    image.build &&
    !isLoginFor(login, image.build.packageRepository) &&
    !enrolment.needsPackageLogin
  ) {
    return format(
      "differs from the `packageRepository` of both `image.build` and `enrolment`, so neither uses the login. Set it to the repository that requires the login.",
    );
  }
  return isUnencrypted(login.repository)
    ? format("receives the login unencrypted. Use an https URL.")
    : undefined;
}

function isUnencrypted(url: string): boolean {
  return /^http:\/\/(?!localhost\b|127\.)/i.test(url);
}

// Warns if the issuer's name suggests a public ACME CA, which can't sign in-cluster names.
function checkAcmeIssuer({ tls }: Settings): string | undefined {
  const name = getIfKnown(tls?.issuer?.name);
  if (name === undefined || tls?.publicNames === true) return undefined;
  if (!/lets-?encrypt|acme|zerossl/i.test(name)) return undefined;
  return formatViolation(
    "tls.issuer.name",
    name,
    "looks like a public CA (ACME), which doesn't sign in-cluster DNS names. Set `tls.publicNames: true`.",
  );
}

// Warns if the policy may block the ingress controller. Without `clientRanges` and `tls`, FireEdge is open to all.
function checkIngressControllerAccess(settings: Settings): string | undefined {
  const { access, tls } = settings;
  if (access?.networkPolicy !== true || access.proxies !== undefined) return undefined;
  const isRestricted = access.clientRanges !== undefined || tls !== undefined;
  if (!hasIngressOrGateway(settings) || !isRestricted) return undefined;
  return 'access.proxies is unset, so the `ingress` or `gateway` controller can\'t reach Sunstone if it uses hostNetwork. List the controller, as in [{ namespace: "ingress-nginx" }], or as [{ range: … }] with the CIDR range of the nodes.';
}

// Warns if the port of `publicUrl` isn't Sunstone's. An external proxy may make that correct.
function checkPublicUrlPort(settings: Settings): string | undefined {
  const { ingress, gateway, expose, tls } = settings;
  const publicUrl = getIfKnown(settings.publicUrl);
  if (publicUrl === undefined || ingress !== undefined || gateway !== undefined) return undefined;
  const { port, origin } = new URL(publicUrl);
  if (port !== "" || !hasExternalAddress(expose)) return undefined;
  const scheme = tls === undefined ? "http" : "https";
  return formatViolation(
    "publicUrl",
    publicUrl,
    `points to a port on which the front-end doesn't listen. Use "${origin.replace(/^https?/, scheme)}:2616" or add \`ingress\`, unless your own proxy forwards that port.`,
  );
}

// Warns that all replicas must be able to mount the restore PVC, whose access mode isn't known here.
function checkRestoreVolume({ replicas, restore }: Settings): string | undefined {
  if (replicas === 1 || restore?.repository.volume === undefined) return undefined;
  return `restore.repository.volume is mounted by all ${replicas} replicas. Unless it is "ReadWriteMany", pods on other nodes stay pending. Copy the repository to such a volume, S3 or SFTP, or restore with \`replicas: 1\` and scale up afterward.`;
}

// Warns about features that an image built by this package lacks. Skips other images, which may include them.
function listDaemonWarnings({ image, services }: Settings): string[] {
  if (image.build === undefined) return [];
  return listEnabledDaemons({ services }).flatMap(({ key, warning }) =>
    warning === undefined ? [] : [formatViolation(`services.${key}.enabled`, true, warning)],
  );
}
