import {
  type ImageBuild,
  maskedArgument,
  secretArguments,
} from "../evaluate/resources/imageBuilds";
import type { Shell } from "../pulumi/cli/subprocess";
import { telling } from "../util/heartbeat";

/** Builds an image of a stack as `up` does, in the project's folder. */
export async function buildImage(
  { name, platform, network, dockerfile, args, context, [secretArguments]: secrets }: ImageBuild,
  shell: Shell,
  say: (text: string) => void,
): Promise<void> {
  say(`Builds the image ${name}. The first time takes some minutes.`);
  const options = { platform, network, file: dockerfile };
  const steps = new Steps();
  // Docker takes an argument without a value from its environment, which other users can't read. A secret that only Pulumi can
  // decrypt comes from the user's own variable of that name.
  const built = (secrets === undefined ? shell : shell.withVariables(secrets)).follow(
    steps.read,
    ...["docker", "build", "--tag", name],
    ...Object.entries(options).flatMap(([key, value]) => (value ? [`--${key}`, value] : [])),
    ...Object.entries(args).flatMap(([key, value]) => [
      "--build-arg",
      value === maskedArgument ? key : `${key}=${value}`,
    ]),
    context,
  );
  await telling(built, (seconds) => {
    say(`  ${steps.last} after ${seconds} s`);
  });
}

/** How far a build is, from what Docker prints with and without BuildKit. */
export class Steps {
  last = "begins";

  readonly read = (line: string): void => {
    // BuildKit runs several stages at a time; people wait for the last one.
    const [, buildKit, classic] =
      /^#\d+ \[(?:stage-\S+ +)?(\d+\/\d+)\]|^Step (\d+\/\d+) :/.exec(line) ?? [];
    const step = buildKit ?? classic;
    if (step !== undefined) this.last = `step ${step.replace("/", " of ")}`;
  };
}
