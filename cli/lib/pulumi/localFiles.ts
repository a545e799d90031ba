import { resolve } from "node:path";
import { listKnownItems } from "../util/serialized";
import type { FrontEndInputs } from "./componentValues";

/** Makes each `directory` in a front-end's inputs absolute, so that a temporary project elsewhere can read it. */
export function resolveDirectories(args: FrontEndInputs, cwd: string): FrontEndInputs {
  const resolveFiles = (files: FrontEndInputs["remotes"]) =>
    listKnownItems(files).map((file) =>
      file.directory ? { ...file, directory: resolve(cwd, file.directory) } : file,
    );
  const { remotes, configFiles } = args;
  return {
    ...args,
    ...(remotes !== undefined && { remotes: resolveFiles(remotes) }),
    ...(configFiles !== undefined && { configFiles: resolveFiles(configFiles) }),
  };
}
