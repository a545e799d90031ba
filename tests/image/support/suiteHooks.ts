import { requireDocker } from "../../support/image/docker";
import { type TestImage, getTestImage } from "../../support/image/testImage";
import { skipBecause } from "../../support/mocha/skip";
import { type Environment, Pod } from "./pod";

interface PodOptions {
  /** Whether the tests need the stand-in image, whose migrator can simulate faults. */
  readonly standin?: boolean;
  /** Whether each test gets a new pod. */
  readonly each?: boolean;
}

/** Registers the hooks that create and remove a pod for the current suite. Skips the suite if that isn't possible. */
export function usePod({ standin = false, each = false }: PodOptions = {}): Pod {
  const pod = new Pod();
  const [setUp, tearDown] = each ? [beforeEach, afterEach] : [before, after];
  setUp(async function () {
    await requireDocker(this);
    const image = await getTestImage();
    if (standin && !image.isStub) {
      skipBecause(this, "only the stand-in's migrator simulates these faults");
    }
    await pod.create(image.reference);
  });
  tearDown(() => pod.remove());
  return pod;
}

/** Registers a hook that provides the test image to the current suite. Skips the suite without Docker. */
export function useTestImage(): TestImage {
  const image: TestImage = { reference: "", version: "", isStub: false };
  before(async function () {
    await requireDocker(this);
    Object.assign(image, await getTestImage());
  });
  return image;
}

/** Returns the environment variables of the pod with this ordinal in a front-end with three replicas. */
export function buildReplicaEnvironment(ordinal: number): Environment {
  return {
    OPENNEBULA_REPLICAS: "3",
    OPENNEBULA_POD: `one-${ordinal}`,
    OPENNEBULA_HEADLESS: "one-headless",
    OPENNEBULA_ELECTION_TIMEOUT: "2500",
    OPENNEBULA_ELECTION_STAGGER: "600",
  };
}
