import { spawn } from "node:child_process";
import { once } from "node:events";
import { createReadStream } from "node:fs";
import { text } from "node:stream/consumers";
import { credentials } from "@grpc/grpc-js";
import { LanguageRuntimeClient } from "@pulumi/pulumi/proto/language_grpc_pb";
import { ResourceProviderClient } from "@pulumi/pulumi/proto/provider_grpc_pb";
import { Empty } from "google-protobuf/google/protobuf/empty_pb";
import { findExecutable, findPlugin } from "../../../cli/lib/util/executables";
import { readInstalledVersion } from "../projectFiles";
import { findExecutableOnPath } from "../util/findExecutable";

const providers = ["docker", "kubernetes", "random", "tls"];

/** Returns the version of each provider, and of the language host `nodejs`, or else "stub" or "missing". */
export async function describePlugins(): Promise<Record<string, string>> {
  const plugins: Record<string, string> = {};
  for (const name of providers) plugins[name] = await describeProvider(name);
  const host = findExecutable("pulumi-language-nodejs");
  return { ...plugins, nodejs: await describePlugin(host, LanguageRuntimeClient) };
}

/** Returns the SDK version that matches each provider, by npm package. A stub gets the clone's version. */
export async function selectProviderSdks(): Promise<Record<string, string>> {
  const sdks: Record<string, string> = {};
  for (const name of providers) {
    const [sdk, version] = [`@pulumi/${name}`, await describeProvider(name)];
    sdks[sdk] = /^\d/.test(version) ? version : readInstalledVersion(sdk);
  }
  return sdks;
}

/** Returns a provider's version, or else "stub" or "missing". */
export function describeProvider(name: string): Promise<string> {
  // The engine prefers PATH to its plugin cache.
  const executable =
    findExecutableOnPath(`pulumi-resource-${name}`, process.env) ??
    findPlugin(name, readInstalledVersion(`@pulumi/${name}`));
  return describePlugin(executable, ResourceProviderClient);
}

// The version comes over gRPC, because not every plugin has a flag for it.
async function describePlugin(
  executable: string | undefined,
  Client: typeof ResourceProviderClient | typeof LanguageRuntimeClient,
): Promise<string> {
  if (executable === undefined) return "missing";
  const isScript = (await text(createReadStream(executable, { end: 1 }))) === "#!";
  if (isScript) return "stub";
  const plugin = spawn(executable, { stdio: ["ignore", "pipe", "inherit"], timeout: 60_000 });
  try {
    await once(plugin.stdout, "readable");
    const port = Number(plugin.stdout.read());
    if (!port) throw new Error(`${executable} printed no port. Reinstall the plugin.`);
    const client = new Client(`127.0.0.1:${port}`, credentials.createInsecure());
    return await new Promise((resolve, reject) => {
      client.getPluginInfo(new Empty(), (error, info) => {
        client.close();
        if (error) reject(error);
        else resolve(info.getVersion().replace(/^v/, ""));
      });
    });
  } finally {
    plugin.kill();
  }
}
