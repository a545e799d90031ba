import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { ComponentProvider } from "@pulumi/pulumi/provider/experimental";
import { packageRoot } from "../../components/util";
import { OpenNebula } from "../../index";
import { type AnalyzedSchema, addRegistryMetadata } from "./registryMetadata";

/**
 * Infers the package's Pulumi schema from the sources, as `pulumi package add` does, and adds the Registry metadata.
 */
export async function readSchemaFromSources(): Promise<string> {
  const provider = new ComponentProvider({
    name: "opennebula-kubernetes",
    dirname: packageRoot(),
    components: [OpenNebula],
  });
  const schema = addRegistryMetadata(JSON.parse(await provider.getSchema()) as AnalyzedSchema);
  return `${JSON.stringify(schema, null, 2)}\n`;
}

if (require.main === module) {
  void readSchemaFromSources().then((schema) => {
    writeFileSync(join(packageRoot(), "schema.json"), schema);
  });
}
