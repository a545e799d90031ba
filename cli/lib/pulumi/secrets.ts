// Offline evaluation replaces encrypted settings with placeholders. These functions have Pulumi decrypt them first.
import { type Evaluation, evaluateProgram } from "../evaluate/evaluation";
import {
  type ImageBuild,
  maskedArgument,
  secretArguments,
} from "../evaluate/resources/imageBuilds";
import type { StackOptions } from "./defaultStack";
import { type Backend, parseConfigValues } from "./state/backend";

type ProgramOptions = Pick<StackOptions, "stack" | "cwd" | "program">;

/** Evaluates a stack's program with plaintext secrets. If the stack doesn't exist, they remain placeholders. */
export async function evaluateWithSecrets(
  { stack, cwd, program }: ProgramOptions,
  backend: Backend | undefined,
): Promise<Evaluation> {
  const decrypted = await readDecryptedConfig(backend);
  return evaluateProgram({ cwd, stack, program, withSecrets: true, decrypted, quiet: true });
}

async function readDecryptedConfig(backend?: Backend): Promise<Record<string, string>> {
  if (backend?.configuration === undefined) return {};
  const output = await backend.queryOrThrow(["config", "--json", "--show-secrets"]);
  const settings = Object.entries(parseConfigValues(output));
  return Object.fromEntries(settings.map(([key, entry]) => [key, entry.value ?? ""]));
}

/**
 * Adds the plaintext of encrypted build arguments, such as `packageLogin`, to image builds. Calls Pulumi only for an
 * argument that the environment doesn't provide.
 */
export async function decryptBuildArguments(
  images: readonly ImageBuild[],
  options: ProgramOptions,
  env: NodeJS.ProcessEnv,
  getBackend: () => Promise<Backend | undefined>,
): Promise<readonly ImageBuild[]> {
  const needsDecryption = ({ args, [secretArguments]: known = {} }: ImageBuild): boolean =>
    Object.entries(args).some(
      ([key, value]) => value === maskedArgument && !(key in known) && !isProvided(key, env),
    );
  if (!images.some(needsDecryption)) return images;
  const { images: decrypted } = await evaluateWithSecrets(options, await getBackend());
  return images.map((image) => {
    const secrets = decrypted.find(({ name }) => name === image.name)?.[secretArguments];
    return secrets === undefined ? image : { ...image, [secretArguments]: secrets };
  });
}

// FTP_PROXY carries `packageLogin` into the build, but the user's environment may use that variable for a real proxy.
function isProvided(argument: string, env: NodeJS.ProcessEnv): boolean {
  const value = env[argument];
  return argument === "FTP_PROXY"
    ? value?.startsWith("package-login:") === true
    : value !== undefined;
}
