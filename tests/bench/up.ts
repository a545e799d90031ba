import { median } from "simple-statistics";
import { UserCloud } from "../long/engine/hosts/userCloud";
import { compileCommit, previousRelease } from "../support/image/release";
import { buildImageOfCommit, getTestImage, type TestImage } from "../support/image/testImage";
import { deleteNamespace } from "../support/kubernetes/kubectl";
import { Cleanup } from "../support/mocha/cleanup";
import { projectRoot } from "../support/projectFiles";
import { formatFigure, measureRounds, measureSeconds, repeat } from "./figure";
import type { Benchmark } from "./run";

/** The first `pulumi up` with a prebuilt image and a host, and one without changes, beside those of the previous release. */
export const part: Benchmark = { runs: 3, measure };

const namespace = "bench-up";

async function measure(runs: number): Promise<readonly string[]> {
  const image = await getTestImage();
  if (image.isStub) {
    throw new Error("up needs real OpenNebula packages: see contributing/testing.md.");
  }
  const earlierImage = await buildImageOfCommit(previousRelease);
  const earlierCheckout = await compileCommit(previousRelease);
  const unchanged = { current: new Array<number>(), earlier: new Array<number>() };
  const first = await measureRounds(runs, {
    current: () => deploy(projectRoot, image, unchanged.current),
    earlier: () => deploy(earlierCheckout, earlierImage, unchanged.earlier),
  });
  const baseline = `release ${previousRelease}`;
  return [
    formatFigure("s", ["first `pulumi up`", first.current], [baseline, first.earlier]),
    formatFigure(
      "s",
      ["`pulumi up` without changes", unchanged.current],
      [baseline, unchanged.earlier],
    ),
  ];
}

/** Returns the duration of a first update, and appends that of a later one to `unchanged`. */
async function deploy(
  checkout: string,
  { reference }: TestImage,
  unchanged: number[],
): Promise<number> {
  const remains = new Cleanup();
  try {
    const cloud = await UserCloud.create(remains, namespace);
    await cloud.project.install(checkout);
    const seconds = await measureSeconds(() => cloud.up({ image: { reference } }));
    const repeatUpdate = () => measureSeconds(() => cloud.up({}, "--expect-no-changes"));
    unchanged.push(median(await repeat(3, repeatUpdate)));
    return seconds;
  } finally {
    await remains.run();
    await deleteNamespace(namespace);
  }
}
