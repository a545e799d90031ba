import type { ImageBuild } from "../evaluate/resources/imageBuilds";
import { handover } from "../images/loadIntoCluster";
import { type Login, loginName } from "../kubernetes/auth/kubeconfig";
import type { Api } from "../kubernetes/client";
import { ok, warning, type Finding } from "./result";

/** Checks that the cluster can get the images that aren't pushed to a registry. */
export async function deliveryFindings(
  images: readonly ImageBuild[],
  { api, login }: { readonly api: Api; readonly login: Login },
): Promise<Finding[]> {
  const localImages = images.filter(({ push }) => !push);
  if (localImages.length === 0) return [];
  const nodes = await api.list("v1", "Node").catch(() => []);
  return localImages.map(({ name }) => {
    const command = handover(name, login, nodes);
    if (command === undefined) {
      return warning(
        `Image ${name} exists only on the local machine, so ${loginName(login)} may not find it. Set \`image.build.registry\` to a registry that both can reach.`,
      );
    }
    const [tool] = command;
    return ok(
      tool === undefined
        ? `Image ${name} is built on the Docker engine that runs the cluster's pods.`
        : `\`up\` loads image ${name} into the cluster with ${tool}.`,
    );
  });
}
