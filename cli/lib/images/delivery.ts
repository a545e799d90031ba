import { findContext, type KubeContext, formatKubeContext } from "../../../components/kubeClient";
import { shell } from "../../../components/util";
import type { ImageBuild } from "../evaluate/resources/imageBuilds";
import type { KubeApi } from "../kubernetes/client";
import type { Node } from "../kubernetes/kinds";
import { findLocalNode } from "../kubernetes/nodes";
import { getName } from "../kubernetes/objects";
import type { ProcessRunner } from "../pulumi/cli/subprocess";
import type { CommandContext } from "../pulumi/commandContext";
import { getErrorMessage } from "../util/errors";
import { findExecutable } from "../util/executables";
import { withHeartbeat, succeeds } from "../util/timeouts";
import { buildImage } from "./docker";

type Target = Pick<KubeContext, "kubeconfig" | "context">;

export type LocalClusterTool = "kind" | "k3d" | "minikube";

const loaders: Readonly<
  Record<LocalClusterTool, (image: string, cluster: string) => readonly string[]>
> = {
  kind: (image, cluster) => ["kind", "load", "docker-image", image, "--name", cluster],
  k3d: (image, cluster) => ["k3d", "image", "import", image, "--cluster", cluster],
  minikube: (image, cluster) => ["minikube", "image", "load", image, "--profile", cluster],
};

/** Commands that make an image of the local Docker engine available to a cluster. */
export interface Delivery {
  /** Command that copies the image to the cluster. Empty if the cluster uses the local Docker engine. */
  readonly load: readonly string[];
  /** Commands that protect the image from the kubelet's garbage collection, one per node. */
  readonly pin: readonly (readonly string[])[];
}

/** Returns how a cluster gets an image of the local Docker engine, or undefined if it needs a registry. */
export function planDelivery(
  image: string,
  target: Target,
  nodes: readonly Node[],
): Delivery | undefined {
  // The kind nodes of Docker Desktop pull from its engine through a built-in registry mirror.
  if (isDockerDesktop(target, nodes)) return { load: [], pin: [] };
  const local = findLocalCluster(target, nodes);
  if (local?.tool === "k3d") return planK3dDelivery(image, local.cluster, nodes);
  if (local !== undefined) return { load: loaders[local.tool](image, local.cluster), pin: [] };
  if (nodes.length !== 1) return undefined;
  const { containerRuntimeVersion = "", kubeletVersion = "" } = nodes[0]?.status?.nodeInfo ?? {};
  // Rancher Desktop and `k3s --docker` run pods on the engine that builds.
  if (containerRuntimeVersion.startsWith("docker://")) return { load: [], pin: [] };
  const isLocalK3s = kubeletVersion.includes("+k3s") && findLocalNode(nodes) !== undefined;
  return isLocalK3s ? planK3sDelivery(image) : undefined;
}

/** Returns the command that copies an image to a cluster: empty if none is needed, undefined if the cluster needs a registry. */
export function getLoadCommand(
  image: string,
  target: Target,
  nodes: readonly Node[],
): readonly string[] | undefined {
  return planDelivery(image, target, nodes)?.load;
}

function planK3sDelivery(image: string): Delivery {
  // sudo's secure_path often omits /usr/local/bin, where k3s is installed.
  const k3s = [...(process.getuid?.() === 0 ? [] : ["sudo"]), findExecutable("k3s") ?? "k3s"];
  const script = 'docker save "$1" | "${@:2}" ctr -n k8s.io images import -';
  return {
    load: ["bash", "-o", "pipefail", "-c", script, "bash", image, ...k3s],
    pin: [[...k3s, ...buildPinCommand(image)]],
  };
}

// By default, `k3d image import` only logs a node's failure and exits with 0. Pinning on each node detects that. The direct mode
// reports failures, but is less reliable, so it is used only when the nodes can't be listed.
function planK3dDelivery(image: string, cluster: string, nodes: readonly Node[]): Delivery {
  const mode = nodes.length === 0 ? ["--mode", "direct"] : [];
  return {
    load: [...loaders.k3d(image, cluster), ...mode],
    pin: nodes.map((node) => ["docker", "exec", getName(node) ?? "", ...buildPinCommand(image)]),
  };
}

function buildPinCommand(image: string): string[] {
  // Expand the image name, because containerd stores images under their fully qualified names.
  const hasRegistry = /^([^/]*[.:][^/]*|localhost)\//.test(image);
  const name = hasRegistry ? image : `docker.io/${image.includes("/") ? "" : "library/"}${image}`;
  return ["ctr", "-n", "k8s.io", "images", "label", name, "io.cri-containerd.pinned=pinned"];
}

function isDockerDesktop({ context }: Target, nodes: readonly Node[]): boolean {
  if (context === "kind-desktop") return false;
  return (
    context === "docker-desktop" || nodes.some((node) => getName(node) === "desktop-control-plane")
  );
}

function findLocalCluster(
  { kubeconfig, context }: Target,
  [node]: readonly Node[],
): { tool: LocalClusterTool; cluster: string } | undefined {
  const [, tool, cluster = ""] = /^(kind|k3d)-(.+)$/.exec(context) ?? [];
  if (tool === "kind" || tool === "k3d") return { tool, cluster };
  if (isMinikube(kubeconfig, context)) return { tool: "minikube", cluster: context };
  // Also detect kind by the node's provider ID, because the user may have renamed the kubeconfig context.
  const [, kind] = /^kind:\/\/\w+\/([^/]+)\//.exec(node?.spec?.providerID ?? "") ?? [];
  return kind === undefined ? undefined : { tool: "kind", cluster: kind };
}

// A minikube profile can have any name, but minikube adds an extension to its kubeconfig contexts.
function isMinikube(kubeconfig: Target["kubeconfig"], context: string): boolean {
  return findContext(kubeconfig, context)?.providers.includes("minikube.sigs.k8s.io") === true;
}

/** Builds an image unless the local Docker engine has it, and delivers it to the cluster. */
export async function provideImage(
  image: ImageBuild,
  delivery: Delivery,
  runner: ProcessRunner,
  log: CommandContext["log"],
): Promise<void> {
  if (!(await hasImage(image.name, runner))) await buildImage(image, runner, log);
  await loadImage(image.name, delivery, runner, log);
}

/** Copies an image from the local Docker engine to the cluster and pins it there. */
export async function loadImage(
  name: string,
  delivery: Delivery,
  runner: ProcessRunner,
  log: CommandContext["log"],
): Promise<void> {
  const [command, ...args] = delivery.load;
  if (command === undefined) return;
  log(shell`Loading the image into the cluster: ${[command, ...args]}`);
  await withHeartbeat(runner.output(command, ...args), (seconds) => {
    log(`  ${command} is still running after ${seconds} s`);
  });
  await pinImage(delivery, runner).catch((error: unknown) => {
    throw new Error(
      `A node doesn't have the image ${name} after the import (${getErrorMessage(error)}). Check the node's free disk space, then try again.`,
      { cause: error },
    );
  });
}

/** Protects a delivered image from garbage collection. Rejects if a node lacks the image. */
export async function pinImage(
  { pin }: Delivery,
  runner: Pick<ProcessRunner, "output">,
): Promise<void> {
  for (const [command = "", ...args] of pin) await runner.output(command, ...args);
}

/** Builds the images that aren't pushed to a registry and loads them into the cluster, unless every node has them. */
export async function deliverImages(
  images: readonly ImageBuild[],
  { api, login }: { readonly api: KubeApi; readonly login: KubeContext },
  runner: ProcessRunner,
  log: CommandContext["log"],
): Promise<void> {
  const localImages = images.filter(({ push }) => !push);
  // Continue without nodes if listing them fails, because the user may lack that permission.
  const nodes = localImages.length === 0 ? [] : await api.list("v1", "Node").catch(() => []);
  for (const image of localImages) {
    if (nodes.length > 0 && nodes.every((node) => isImageOnNode(node, image.name))) continue;
    const delivery = planDelivery(image.name, login, nodes);
    if (delivery === undefined) {
      log(
        `Warning: image ${image.name} exists only on the local machine, so ${formatKubeContext(login)} may not find it. ` +
          "Set `image.build.registry` to a registry that both can reach.",
      );
    }
    await provideImage(image, delivery ?? { load: [], pin: [] }, runner, log);
  }
}

function isImageOnNode(node: Node, name: string): boolean {
  const names = (node.status?.images ?? []).flatMap((image) => image.names ?? []);
  return names.some((stored) => stored === name || stored.endsWith(`/${name}`));
}

export function hasImage(name: string, runner: Pick<ProcessRunner, "output">): Promise<boolean> {
  return succeeds(runner.output("docker", "image", "inspect", "--format", "{{.Id}}", name));
}
