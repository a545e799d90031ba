import { readFileSync } from "node:fs";
import { join } from "node:path";
import { packageRoot } from "../../components/util";

interface Manifest {
  readonly keywords: readonly string[];
  readonly license: string;
  readonly repository: { readonly url: string };
}

/** A schema as Pulumi infers it from the sources. */
export interface AnalyzedSchema {
  readonly name: string;
  readonly version: string;
  readonly description: string;
  readonly language: Readonly<Record<string, object>>;
}

/** Adds the metadata that the Pulumi Registry shows, and the plugin's download URL. */
export function addRegistryMetadata(schema: AnalyzedSchema): object {
  const manifest = join(packageRoot(), "package.json");
  const { keywords, license, repository } = JSON.parse(readFileSync(manifest, "utf8")) as Manifest;
  const homepage = repository.url.replace(/^git\+|\.git$/g, "");
  const path = new URL(homepage).pathname.slice(1);
  const { name, version, description, language, ...contents } = schema;
  return {
    name,
    version,
    description,
    displayName: "OpenNebula on Kubernetes",
    namespace: "pulumi",
    meta: { supportPack: true },
    publisher: path.split("/")[0],
    keywords: [...keywords, "category/cloud", "kind/component"],
    license,
    homepage,
    repository: homepage,
    logoUrl: `https://raw.githubusercontent.com/${path}/main/docs/logo.svg`,
    pluginDownloadURL: `github://api.github.com/${path}`,
    ...contents,
    language: {
      ...language,
      java: {
        ...language["java"],
        basePackage: "com.pulumi",
      },
      go: {
        ...language["go"],
        importBasePath: `github.com/${path}/sdk/go/${name.replaceAll("-", "")}`,
      },
    },
  };
}
