import { spawn } from "node:child_process";
import { once } from "node:events";
import { PackedProject } from "../support/engine/packedProject";
import { compileCommit, previousRelease } from "../support/image/release";
import { buildImageOfCommit, getTestImage, type TestImage } from "../support/image/testImage";
import { removeNamespace } from "../support/kubernetes/kubectl";
import { formatFigure, measureRounds, measureSeconds } from "./figure";
import type { Benchmark } from "./run";

/** Durations of `pulumi preview` without changes, `diff` and `status`, in a user's TypeScript project. */
export const part: Benchmark = { runs: 9, measure };

const namespace = "bench-commands";
const baselineNamespace = "bench-commands-baseline";
const preview = ["pulumi", "preview", "--expect-no-changes"];

async function measure(runs: number): Promise<readonly string[]> {
  const frontEnd = await createProject(namespace, await getTestImage());
  const baselineImage = await buildImageOfCommit(previousRelease);
  const baseline = await createProject(
    baselineNamespace,
    baselineImage,
    await compileCommit(previousRelease),
  );
  const configMap = await PackedProject.create(`import * as k8s from "@pulumi/kubernetes";
    new k8s.core.v1.ConfigMap("one", { metadata: { namespace: "${namespace}" }, data: { a: "b" } });`);
  const time = (project: PackedProject, command: readonly string[]) => () =>
    measureSeconds(() => project.succeed(command));
  const status = [...frontEnd.cli, "status"];
  try {
    for (const project of [frontEnd, baseline, configMap]) {
      await project.succeed(["pulumi", "up", "--yes"]);
    }
    const twin = await createTwin(frontEnd);
    // The first `status` has to run the program to find the front-end.
    await frontEnd.succeed(status);
    const measured = await measureRounds(runs, {
      component: time(frontEnd, preview),
      baseline: time(baseline, preview),
      diff: time(frontEnd, [...frontEnd.cli, "diff", "--base=main"]),
      baselineDiff: time(baseline, [...baseline.cli, "diff", "--base=main"]),
      plain: time(configMap, preview),
      twin: time(twin, preview),
      health: () => measureHealth(frontEnd, status),
      kubectl: async () =>
        (await time(frontEnd, ["kubectl", "get", "pods", "-n", namespace])()) +
        (await time(frontEnd, [process.execPath, "-e", ""])()),
      status: time(frontEnd, status),
    });
    const floor = ["`kubectl get pods` plus Node's start", measured.kubectl] as const;
    const plain = ["a program with one ConfigMap", measured.plain] as const;
    const release = `commit ${previousRelease}`;
    return [
      formatFigure("s", ["`pulumi preview`", measured.component], [release, measured.baseline]),
      formatFigure("s", ["`diff`", measured.diff], [release, measured.baselineDiff]),
      formatFigure("s", ["`pulumi preview` without changes", measured.component], plain),
      formatFigure("s", ["the same for as many plain resources", measured.twin], plain),
      formatFigure("s", ["`status`, until the health appears", measured.health], floor),
      formatFigure("s", ["`status`, with hosts and drift", measured.status], floor),
    ];
  } finally {
    await Promise.all([namespace, baselineNamespace].map((name) => removeNamespace(name)));
  }
}

/** Creates and commits a project with one front-end. `checkout` provides the package. */
async function createProject(name: string, { version, reference }: TestImage, checkout?: string) {
  const args = { version, namespace: name, image: { reference } };
  const program = `import { OpenNebula } from "opennebula-kubernetes";
    new OpenNebula("one", ${JSON.stringify(args)});`;
  const project = await PackedProject.create(program, checkout);
  project.write(".gitignore", ".pulumi\ncache\nnode_modules\n*.tgz\n");
  await project.commit();
  return project;
}

/** Deploys as many ConfigMaps, passwords and keys as the front-end has resources, to show what the engine alone needs. */
async function createTwin(frontEnd: PackedProject): Promise<PackedProject> {
  const state = await frontEnd.succeed(["pulumi", "stack", "export"]);
  const count = (provider: string) => state.split(`"type": "${provider}:`).length - 1;
  const twin = await PackedProject.create(`import * as k8s from "@pulumi/kubernetes";
    import * as random from "@pulumi/random";
    import * as tls from "@pulumi/tls";
    for (let n = 0; n < ${count("kubernetes")}; n++) new k8s.core.v1.ConfigMap("twin" + n, { metadata: { namespace: "${namespace}" } });
    for (let n = 0; n < ${count("random")}; n++) new random.RandomPassword("twin" + n, { length: 32 });
    for (let n = 0; n < ${count("tls")}; n++) new tls.PrivateKey("twin" + n, { algorithm: "ED25519" });`);
  await twin.succeed(["pulumi", "up", "--yes"]);
  return twin;
}

/** Returns the seconds until a command prints the health, and waits for its end. */
async function measureHealth(project: PackedProject, [command = "", ...args]: readonly string[]) {
  const start = performance.now();
  const { path: cwd, env } = project;
  const child = spawn(command, args, { cwd, env, stdio: ["ignore", "pipe", "inherit"] });
  let seconds: number | undefined;
  child.stdout.on("data", (chunk: Buffer) => {
    if (chunk.includes("pods ready")) seconds ??= (performance.now() - start) / 1000;
  });
  await once(child, "close");
  if (seconds === undefined) throw new Error("`status` printed no health.");
  return seconds;
}
