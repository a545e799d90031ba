import type { ImageBuild } from "../evaluate/resources/imageBuilds";
import { handover } from "../images/loadIntoCluster";
import { type Login, loginName } from "../kubernetes/auth/kubeconfig";
import type { Api } from "../kubernetes/client";
import { ok, warning, type Finding } from "./result";

/** Says how images that are pushed nowhere get to the cluster. */
export async function deliveryFindings(
  images: readonly ImageBuild[],
  { api, login }: { readonly api: Api; readonly login: Login },
): Promise<Finding[]> {
  const own = images.filter(({ push }) => !push);
  if (own.length === 0) return [];
  const nodes = await api.list("v1", "Node").catch(() => []);
  return own.map(({ name }) => {
    const command = handover(name, login, nodes);
    if (command === undefined) {
      return warning(
        `${name} stays on this machine, where ${loginName(login)} may not find it; name a registry that both reach in \`image.build.registry\`.`,
      );
    }
    const [tool] = command;
    return ok(
      tool === undefined
        ? `${name} is built on the engine that runs the cluster's pods.`
        : `\`up\` hands ${name} to the cluster by ${tool}.`,
    );
  });
}
