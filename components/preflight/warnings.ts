import { isExternal } from "../network";
import { hasCapability } from "../util";
import { formatViolation } from "../validation";
import { listReportedWarnings, type PreflightPodState, readFrontEndImage } from "./outcome";
import type { PreflightPodSettings } from "./podSpec";

/** The first image API version whose VM backup Job recognizes the AppArmor wrapper that the host setup script installs. */
const appArmorVersion = 4;

/** The first image API version that authenticates monitoring, and encrypts replication and the bundled database's connections. */
const encryptionVersion = 5;
/** First image version that tests the configuration in the preflight pod. */
const configurationVersion = 7;

/** Returns the warnings that the front-end image reports, and those about what an image of an earlier release lacks. */
export function listImageWarnings(
  pod: PreflightPodState,
  { expose, monitorPort, replicas, database = {}, vmBackup }: PreflightPodSettings,
  hasConfiguration = false,
): string[] {
  const { image, version = Infinity } = readFrontEndImage(pod);
  const traffic = [
    ...(replicas > 1 ? ["replication, which carries oneadmin's password"] : []),
    ...("bundled" in database ? ["oned's connections to the bundled database"] : []),
  ];
  const remedy = "Use this release's image, or build one with `image.build`.";
  return [
    version < appArmorVersion &&
      vmBackup !== undefined &&
      "is from an earlier release. It skips the backup of running VMs with several disks on Debian and Ubuntu hosts that this release provisions, because these hosts keep AppArmor enabled.",
    version < encryptionVersion &&
      isExternal(expose) &&
      `is from an earlier release, and doesn't authenticate monitoring data. Anyone who reaches port ${monitorPort} can take over the hosts, including guests behind a host's NAT.`,
    version < encryptionVersion &&
      traffic.length > 0 &&
      `is from an earlier release, and doesn't encrypt ${traffic.join(", or ")}.`,
    !hasCapability(version, "confinement") &&
      "is from an earlier release, in which any user of Sunstone can act as oneadmin, and clients without a login can block the API.",
    version < configurationVersion &&
      hasConfiguration &&
      "is from an earlier release, which can't test a configuration before the front-end stops.",
  ]
    .filter((violation) => violation !== false)
    .map((violation) => formatViolation("image.reference", image, `${violation} ${remedy}`))
    .concat(listReportedWarnings(pod));
}
