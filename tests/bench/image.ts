import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { docker } from "../support/image/docker";
import {
  getPackageBuildArgs,
  type PackageRepository,
  startRepository,
} from "../support/image/packageRepository";
import { projectRoot } from "../support/projectFiles";
import { formatFigure, measureRounds, measureSeconds } from "./figure";
import type { Benchmark } from "./run";

const context = join(projectRoot, "docker");
const tags = {
  ours: "opennebula-kubernetes-bench:ours",
  plain: "opennebula-kubernetes-bench:plain",
};

/** Size and build time of the image, compared with a plain installation of the same packages. */
export const part: Benchmark = { runs: 2, measure };

async function measure(runs: number): Promise<readonly string[]> {
  const repository = await startRepository();
  const packages = `PACKAGES=${listPackages().join(" ")}`;
  try {
    const { ours, plain } = await measureRounds(runs, {
      plain: () =>
        build(repository, tags.plain, ["--build-arg", packages, join(__dirname, "plain")]),
      ours: () => build(repository, tags.ours, [context]),
    });
    const name = "plain install";
    return [
      formatFigure(
        "MB",
        ["size", [await getImageMegabytes(tags.ours)]],
        [name, [await getImageMegabytes(tags.plain)]],
      ),
      formatFigure("s", ["build without cache", ours], [name, plain]),
    ];
  } finally {
    await repository.stop();
    await docker(["image", "rm", "--force", ...Object.values(tags)]);
  }
}

function build(
  repository: PackageRepository,
  tag: string,
  options: readonly string[],
): Promise<number> {
  const args = Object.entries(getPackageBuildArgs(repository));
  const flags = args.flatMap(([name, value]) => ["--build-arg", `${name}=${value}`]);
  const command = ["build", "--network", "host", "--no-cache", "--tag", tag, ...flags, ...options];
  return measureSeconds(() => docker(command));
}

/** Lists the packages of the image, including those of the optional daemons. */
function listPackages(): string[] {
  const read = (...path: string[]): string => readFileSync(join(context, ...path), "utf8");
  const roles = readdirSync(join(context, "library", "roles"));
  return [
    ...(read("build", "packages").match(/^[^#\s].*$/gm) ?? []),
    ...roles.flatMap(
      (name) => /^# Package: (.+)$/m.exec(read("library", "roles", name))?.[1] ?? [],
    ),
  ];
}

async function getImageMegabytes(image: string): Promise<number> {
  return Number(await docker(["image", "inspect", "--format", "{{.Size}}", image])) / 1e6;
}
