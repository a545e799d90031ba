import { buildDefaults, getPackagedBuildContext, nameImage } from "../../../components/image";
import { hasImage, loadImage, pinImage, planDelivery } from "../../lib/images/delivery";
import type { CommandContext } from "../../lib/pulumi/commandContext";
import type { RecordedInputs } from "../../lib/pulumi/componentValues";
import { provideFrontEndImage, type ImageTarget } from "../../lib/temporary/image";
import { getKnownObject, getPlainString } from "../../lib/util/serialized";
import type { LocalCluster } from "./cluster";
import type { Host } from "./host/host";

/** Returns true for an image that was built on this host and is in no registry. */
export function isLocalBuild(reference: string | undefined): reference is string {
  return /^opennebula:[\d.]+-[0-9a-f]{12}$/.test(reference ?? "");
}

/** Returns the name of a local build from this version of the package. */
export function nameLocalBuild(version: string, platform = buildDefaults.platform): string {
  return nameImage(version, { ...buildDefaults, platform }, getPackagedBuildContext()).name;
}

/** Returns true for a local build that `up` accepts. */
function isCurrentBuild(reference: string | undefined): reference is string {
  const version = /:([\d.]+)-/.exec(reference ?? "")?.[1] ?? "";
  return [nameLocalBuild(version), nameLocalBuild(version, "linux/arm64")].includes(
    reference ?? "",
  );
}

/** Selects this host's node as the only recipient of a locally built image, because the front-end runs on it. */
export function selectRecipient({ login, node }: LocalCluster, registry?: string): ImageTarget {
  return { login, nodes: [node], registry };
}

/** Returns true if the stack has no image yet, or if its locally built image is outdated or no longer on the node. */
export async function needsImage(
  { image }: RecordedInputs,
  cluster: Pick<LocalCluster, "node"> | undefined,
  host: Host,
): Promise<boolean> {
  if (image === undefined) return true;
  const reference = getPlainString(getKnownObject(image)?.reference);
  if (cluster === undefined || !isLocalBuild(reference)) return false;
  if (!isCurrentBuild(reference)) return true;
  const { kubeletVersion = "", containerRuntimeVersion = "" } = cluster.node.status?.nodeInfo ?? {};
  if (!kubeletVersion.includes("+k3s")) return false;
  if (containerRuntimeVersion.startsWith("docker://")) return false;
  // List the images with `ctr`, because the Node's status shows only the 50 largest images and lags behind.
  const names = await host.runAsRoot("k3s", "ctr", "-n", "k8s.io", "images", "list", "--quiet");
  return !names.split("\n").includes(`docker.io/library/${reference}`);
}

/** Pins a locally built image on the node, so that the kubelet's garbage collection doesn't delete it. */
export async function pinLocalBuild(
  reference: string | undefined,
  { login, node }: LocalCluster,
  host: Host,
): Promise<void> {
  const delivery = isLocalBuild(reference) && planDelivery(reference, login, [node]);
  if (delivery) await pinImage(delivery, host.shell);
}

/** Delivers the stack's image again if Docker still has it. Otherwise uses the published image or builds one. Returns the reference. */
export async function ensureFrontEndImage(
  { version, current }: { readonly version: string; readonly current: string | undefined },
  to: ImageTarget,
  host: Host,
  context: CommandContext,
): Promise<string> {
  if (
    to.registry === undefined &&
    isCurrentBuild(current) &&
    (await hasImage(current, host.shell))
  ) {
    const delivery = planDelivery(current, to.login, to.nodes);
    if (delivery !== undefined) {
      await loadImage(current, delivery, host.shell, context.log);
      return current;
    }
  }
  return (await provideFrontEndImage(version, to, context)).reference;
}
