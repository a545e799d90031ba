import * as pulumi from "@pulumi/pulumi";
import { CodedError } from "./util";

/**
 * Names all providers that a component lacks in a stack without default providers. Pulumi would name only one in each
 * preview.
 */
export function requireProviders(
  component: pulumi.Resource,
  { name, image }: { readonly name: string; readonly image: { readonly build?: object } },
): void {
  const disabled =
    new pulumi.Config("pulumi").getObject<string[]>("disable-default-providers") ?? [];
  const missing = ["kubernetes", "random", "tls", ...(image.build ? ["docker"] : [])]
    .filter((pkg) => disabled.includes(pkg) || disabled.includes("*"))
    .filter((pkg) => component.getProvider(`${pkg}:index:Resource`) === undefined);
  if (missing.length === 0) return;
  throw new CodedError(
    "ProvidersRequired",
    `OpenNebula "${name}" needs explicit providers for ${missing.join(", ")}, because the stack sets pulumi:disable-default-providers. Create them, and pass them in the resource option \`providers\`.`,
  );
}
