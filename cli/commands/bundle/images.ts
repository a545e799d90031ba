import { nameAndTag } from "../../../components/image";
import type { ImageBuild } from "../../lib/evaluate/resources/imageBuilds";
import type { RehearsedStack } from "../../lib/pulumi/desiredState";
import { type JsonObject, objectAt, objectsAt, textAt } from "../../lib/util/json";

/** An image that pods of a stack use. */
export interface UsedImage {
  /** Reference in the pods. */
  readonly reference: string;
  /** Argument of the component that names it. */
  readonly setting: string;
  /** Name and tag in the registry of the other side, without host and path. */
  readonly name: string;
  /** Build of the image; undefined if it exists. */
  readonly build: ImageBuild | undefined;
  /** Nodes have it already, and don't ask a registry. */
  readonly isLocal: boolean;
}

/** The images of all pods in a stack. */
export function usedImages({ resources, images }: RehearsedStack): UsedImage[] {
  const found = new Map<string, UsedImage>();
  for (const container of resources.flatMap(({ object = {} }) => containersOf(object))) {
    const reference = textAt(container, "image") ?? "";
    found.set(reference, {
      reference,
      setting: container["name"] === "server" ? "database.bundled.reference" : "image.reference",
      name: nameOf(reference),
      build: images.find(({ name }) => name === reference),
      isLocal: container["imagePullPolicy"] === "Never",
    });
  }
  return [...found.values()];
}

function containersOf(object: JsonObject): JsonObject[] {
  const spec = objectAt(object, "spec");
  return [spec, objectAt(spec, "jobTemplate", "spec")]
    .map((owner) => objectAt(owner, "template", "spec"))
    .flatMap((pod) => [...objectsAt(pod, "initContainers"), ...objectsAt(pod, "containers")]);
}

/** The last part of a reference, with a tag in any case. */
function nameOf(reference: string): string {
  const [named = "", digest = ""] = reference.split("@");
  const { name, tag = digest.slice("sha256:".length).slice(0, 12) || "latest" } = nameAndTag(named);
  return `${name.split("/").at(-1) ?? ""}:${tag}`;
}
