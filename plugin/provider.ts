import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { awaitKnownString } from "../components/pulumiInternals";
import { componentType, packageRoot } from "../components/util";
import { OpenNebula } from "../index";
import { interceptUserErrors, withUserErrors } from "./userErrors";

/** Constructs the component for Pulumi's plugin protocol. */
async function construct(
  name: string,
  type: string,
  inputs: pulumi.Inputs,
  options: pulumi.ComponentResourceOptions,
): Promise<pulumi.provider.ConstructResult> {
  if (type !== componentType) throw new Error(`Unknown component type ${type}.`);
  const component: unknown = Reflect.construct(OpenNebula, [name, inputs, options]);
  if (!(component instanceof OpenNebula)) throw new Error(`${type} can't be constructed.`);
  const { urn, ...fields } = component;
  const outputs = Object.entries(fields).filter(([, value]) => pulumi.Output.isInstance(value));
  const state = Object.fromEntries(outputs);
  // Wait for the outputs here, so that an invalid value in one of them fails this function instead of the SDK.
  await awaitKnownString(pulumi.output(state).apply(() => urn));
  return { urn, state };
}

/** Reads the generated schema. Deriving it takes seconds, and the standalone executable has no sources. */
export function readSchema(): string {
  return readFileSync(join(packageRoot(), "schema.json"), "utf8");
}

/** Serves the component to programs in other languages. */
export function serve(schema: string): void {
  const { version } = JSON.parse(schema) as { version: string };
  const provider: pulumi.provider.Provider = {
    version,
    schema,
    construct: (name, ...rest) => withUserErrors(name, () => construct(name, ...rest)),
  };
  void pulumi.provider.main(provider, process.argv.slice(2));
  interceptUserErrors();
}
