// OpenNebula federation: several front-ends (zones) that share the users of the master zone.

import * as pulumi from "@pulumi/pulumi";
import type { ResolvedSetting } from "../configuration";
import type { Credentials, KeyRotationSettings } from "../credentials";
import { type Network, type EgressServer, resolveServerUrl } from "../network";
import type { PodPart } from "../pod";
import { GuardError } from "../util";
import { checkFields, type Problems, type Rule, urlRule, type WithDefaults } from "../validation";

/** Role of a zone in a federation, in OpenNebula's terminology. */
export const FederationMode = {
  /** The zone that owns the users, groups, ACLs and marketplaces of all zones. */
  Master: "master",
  /** A zone that replicates the master's users, groups, ACLs and marketplaces. */
  Slave: "slave",
} as const;
export type FederationMode = (typeof FederationMode)[keyof typeof FederationMode];

/**
 * Membership in an OpenNebula federation. Each front-end is a zone with its own hypervisors, and all zones share users,
 * groups, ACLs and marketplaces.
 */
export interface Federation {
  /**
   * Role of this zone: "master", or "slave" to join a master's federation. A slave's `credentials.oneadminPassword`
   * must be the master's password. Changing a slave to "master" removes it from the federation and keeps its users.
   * Sets FEDERATION/MODE in /etc/one/oned.conf.
   */
  mode: FederationMode;
  /**
   * URL of the master's XML-RPC API, from the master's `endpoints.xmlrpc` output. Required for mode "slave", and not
   * allowed otherwise. Sets FEDERATION/MASTER_ONED in /etc/one/oned.conf.
   */
  master?: pulumi.Input<string>;
  /** Name of this zone, unique within the federation. Only for mode "slave". Default: the component's name. */
  zone?: string;
  /** XML-RPC URL at which other zones reach this zone. Only for mode "slave". Default: `endpoints.xmlrpc`. */
  endpoint?: pulumi.Input<string>;
  /**
   * Joins the federation even if this front-end has local users or groups, which the master's then replace. The old
   * database is saved in /var/lib/one/backups. Only for mode "slave". Default: false.
   */
  force?: boolean;
}

const endpointRule: Rule<string> = (value) =>
  (/^[\w.-]+$/.test(value)
    ? `is not the URL of an XML-RPC API. Use "http://${value}:2633/RPC2".`
    : undefined) ??
  urlRule(value) ??
  (new URL(value).pathname === "/RPC2"
    ? undefined
    : 'is not the URL of an XML-RPC API. Use the `endpoints.xmlrpc` output, such as "http://192.0.2.10:2633/RPC2".');

const zoneRule: Rule<string> = (value) =>
  /^[A-Za-z0-9][A-Za-z0-9._-]{0,62}$/.test(value) && value !== "OpenNebula"
    ? undefined
    : 'is not a valid zone name. Use up to 63 letters, digits, dots, hyphens and underscores. "OpenNebula" is reserved for the master.';

export type FederationSettings = WithDefaults<Federation, "force">;

export function resolveFederation(
  problems: Problems,
  federation: Federation | undefined,
): FederationSettings | undefined {
  if (federation === undefined) return undefined;
  const { mode, ...slaveProperties } = federation;
  if (mode === FederationMode.Slave && slaveProperties.master === undefined) {
    const violation =
      'is required for mode "slave". Set it to the master\'s `endpoints.xmlrpc` output.';
    problems.addWithoutValue("federation.master", violation, "Required");
  }
  for (const key of Object.keys(slaveProperties)) {
    if (mode === FederationMode.Slave) continue;
    const violation =
      'applies only to a slave zone. Remove it, or set `federation.mode` to "slave".';
    problems.addWithoutValue(`federation.${key}`, violation, "Conflict");
  }
  const rules = { master: endpointRule, endpoint: endpointRule, zone: zoneRule };
  return checkFields(problems, "federation", { force: false, ...federation }, rules);
}

/** Settings that can conflict with `federation`. */
interface RelatedSettings {
  readonly federation?: FederationSettings;
  readonly credentials: Credentials;
  readonly keyRotation: KeyRotationSettings;
  readonly restore?: object;
  readonly configurationChanges: readonly ResolvedSetting[];
  readonly tls?: { readonly selfSigned?: object };
}

/** Checks that no other setting conflicts with `federation`. */
export function checkFederation(
  problems: Problems,
  { federation, credentials, keyRotation, restore, configurationChanges, tls }: RelatedSettings,
): void {
  if (federation === undefined) return;
  if (tls?.selfSigned !== undefined) {
    const violation =
      "needs a choice with `federation`, because other zones don't trust the generated CA. Set `tls.issuer` or `tls.certificateSecret` for a certificate from a public CA, or `tls: { enabled: false }` to replicate unencrypted.";
    problems.addWithoutValue("tls", violation, "Conflict");
  }
  if (configurationChanges.some(({ path }) => /^FEDERATION(\/|$)/i.test(path))) {
    const violation = "contains FEDERATION keys, which `federation` manages. Remove them.";
    problems.addWithoutValue("settings", violation, "Conflict");
  }
  if (federation.mode === FederationMode.Master) return;
  if (credentials.oneadminPassword === undefined && restore === undefined) {
    const violation =
      "is required, because all zones of a federation share oneadmin's password. Set it to the master's `oneadminPassword` output.";
    problems.addWithoutValue("credentials.oneadminPassword", violation, "Required");
  }
  if (keyRotation.serveradminGeneration !== 1) {
    const violation = "applies only to the master. A slave zone has a separate account.";
    problems.addWithoutValue("keyRotation.serveradminGeneration", violation, "Conflict");
  }
}

/** Database backend of each master in this program, by XML-RPC URL, because a slave can't read its master's inputs. */
const masterBackends = new Map<string, string>();

/** Returns the pod settings that join the zone to its federation before oned starts. */
export function createFederation(
  {
    name,
    database,
    federation,
  }: {
    readonly name: string;
    readonly database?: object;
    readonly federation?: FederationSettings;
  },
  { endpoints }: Pick<Network, "endpoints">,
): PodPart {
  if (federation === undefined) return {};
  const { mode, master, zone = name, endpoint, force } = federation;
  const backend = database === undefined ? "SQLite" : "a database server";
  if (mode === FederationMode.Master) {
    endpoints.apply(({ xmlrpc }) => masterBackends.set(xmlrpc, backend));
  }
  const slaveEnv = [
    { name: "OPENNEBULA_MASTER_ONED", value: master && requireSameBackend(name, master, backend) },
    { name: "OPENNEBULA_ZONE", value: zone },
    {
      name: "OPENNEBULA_ZONE_ENDPOINT",
      value: endpoint ?? endpoints.apply(({ xmlrpc }) => xmlrpc),
    },
    ...(force ? [{ name: "OPENNEBULA_JOIN_FORCE", value: "yes" }] : []),
  ];
  const env = [
    { name: "OPENNEBULA_FEDERATION", value: mode },
    ...(master === undefined ? [] : slaveEnv),
  ];
  return { prepare: { env }, oned: { env } };
}

// Requires the same database backend as the federation's master, because zones replay its SQL statements.
function requireSameBackend(
  name: string,
  master: pulumi.Input<string>,
  backend: string,
): pulumi.Output<string> {
  return pulumi.output(master).apply((url) => {
    const masterBackend = masterBackends.get(url) ?? backend;
    if (masterBackend === backend) return url;
    throw new GuardError(
      "FederationDatabaseMismatch",
      `${name}: federation.master: The master uses ${masterBackend}, but this zone uses ${backend}. Set \`database\` on both front-ends or on neither.`,
    );
  });
}

/** Lists the master's XML-RPC server, to which a slave zone connects. */
export function listMasterServers(
  federation: Federation | undefined,
): pulumi.Output<EgressServer>[] {
  return federation?.master === undefined ? [] : [resolveServerUrl(federation.master)];
}
