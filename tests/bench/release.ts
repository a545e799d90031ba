import { compileCommit } from "../support/image/release";
import { buildImageOfCommit, getTestImage, type TestImage } from "../support/image/testImage";
import { projectRoot } from "../support/projectFiles";

/** A compiled checkout of the component, with its image. */
export interface Release {
  readonly checkout: string;
  readonly image: { readonly reference: string };
}

/** Returns the test image. Throws if it has the stub packages, which can't run VMs. */
export async function requireRealImage(): Promise<TestImage> {
  const image = await getTestImage();
  if (!image.isStub) return image;
  throw new Error("This benchmark needs real OpenNebula packages: see contributing/testing.md.");
}

/** Builds this checkout and an earlier commit from the same packages. */
export async function buildReleases(commit: string): Promise<[current: Release, earlier: Release]> {
  const [current, earlier] = [await requireRealImage(), await buildImageOfCommit(commit)];
  return [
    { checkout: projectRoot, image: { reference: current.reference } },
    { checkout: await compileCommit(commit), image: { reference: earlier.reference } },
  ];
}
