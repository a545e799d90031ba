import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../util";

/** The images that were published with a release of this package. */
export interface PublishedImages {
  /** Their name, without tag and digest. */
  readonly name: string;
  /** Digest of each, by the exact version of the OpenNebula in it. */
  readonly digests: Readonly<Record<string, string>>;
}

/** Written by the release, which builds the images before the package. */
export const publishedFile = join("release", "images.json");

let own: PublishedImages | undefined;

/** The images of this release; none before the first one. */
export function publishedImages(): PublishedImages {
  const file = join(packageRoot(), publishedFile);
  own ??= existsSync(file)
    ? (JSON.parse(readFileSync(file, "utf8")) as PublishedImages)
    : { name: "", digests: {} };
  return own;
}

/** Reference of the image with this OpenNebula, by digest; of "7.4", the newest that there is. */
export function publishedImage(
  version: string,
  { name, digests }: PublishedImages = publishedImages(),
): string | undefined {
  const [newest] = Object.keys(digests)
    .filter((one) => one === version || one.startsWith(`${version}.`))
    .sort((a, b) => b.localeCompare(a, "en", { numeric: true }));
  const digest = newest === undefined ? undefined : digests[newest];
  return digest === undefined ? undefined : `${name}@${digest}`;
}
