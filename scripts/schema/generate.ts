import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { ComponentProvider } from "@pulumi/pulumi/provider/experimental";
import { packageRoot } from "../../components/util";
import { OpenNebula } from "../../index";
import { type AnalyzedSchema, forRegistry } from "./registryMetadata";

/** The package's Pulumi schema, as `pulumi package add` reads it from the sources, with what the Registry shows. */
export async function readSchemaFromSources(): Promise<string> {
  const provider = new ComponentProvider({
    name: "opennebula-kubernetes",
    dirname: packageRoot(),
    components: [OpenNebula],
  });
  const schema = forRegistry(JSON.parse(await provider.getSchema()) as AnalyzedSchema);
  return `${JSON.stringify(schema, null, 2)}\n`;
}

if (require.main === module) {
  void readSchemaFromSources().then((schema) => {
    writeFileSync(join(packageRoot(), "schema.json"), schema);
  });
}
