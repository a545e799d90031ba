import type { TypeSpec } from "../../components/validation";

interface ObjectType {
  readonly properties?: Record<string, TypeSpec>;
  readonly inputProperties?: Record<string, TypeSpec>;
}

/** The parts of a Pulumi schema that declare properties. */
export interface SchemaTypes {
  readonly types: Readonly<Record<string, ObjectType>>;
  readonly resources: Readonly<Record<string, ObjectType>>;
}

/** Properties, by type, that were released as plain values and accept Outputs today. */
const releasedAsPlain: Readonly<Record<string, readonly string[]>> = {
  OpenNebula: ["publicUrl", "hypervisors"],
  Access: ["hypervisorRanges", "clientRanges", "destinations", "proxies", "collectors"],
  AccessPeer: ["namespace"],
  Database: ["port", "name"],
  Destination: ["ports"],
  Expose: ["loadBalancerClass", "loadBalancerSourceRanges", "externalIPs"],
  Hypervisor: ["name", "sshPort", "cluster"],
  Image: ["pullSecrets"],
  ImageBuild: ["registry"],
  InternetProxy: ["except"],
  Issuer: ["name"],
  ProxiedService: ["networks"],
  Saml: ["identityProviders"],
  Scheduling: ["tolerations"],
  SunstoneGateway: ["name", "namespace", "sectionName"],
  SunstoneIngress: ["className"],
  Tls: ["names"],
};

/** Lists whose elements were released as plain values, too. */
const plainElements = [
  "hypervisors",
  "destinations",
  "proxies",
  "collectors",
  "except",
  "ports",
  "networks",
  "identityProviders",
  "tolerations",
];

/**
 * Keeps released properties `plain` in the schema, and marks that the component accepts Outputs there. Go's SDK would
 * otherwise change their types, such as `string` to `pulumi.StringInput`, and existing programs would no longer compile.
 */
export function keepReleasedSdkTypes({ types, resources }: SchemaTypes): void {
  for (const [token, type] of Object.entries({ ...types, ...resources })) {
    const properties = type.inputProperties ?? type.properties ?? {};
    for (const name of releasedAsPlain[token.split(":").at(-1) ?? ""] ?? []) {
      const property = properties[name];
      if (property === undefined) throw new Error(`The schema's ${token} has no property ${name}.`);
      const items = plainElements.includes(name) && { items: { ...property.items, plain: true } };
      const language = { nodejs: { acceptsOutput: true } };
      properties[name] = { ...property, ...items, plain: true, language };
    }
  }
}
