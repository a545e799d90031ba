import * as pulumi from "@pulumi/pulumi";
import { getSecretKey, type ResolvedSetting, SettingAction } from "../configuration";
import { createSecret, type Scope, buildSecretVolume } from "../kubernetes";
import type { PodPart } from "../pod";
import { isObject } from "../util";
import { isDeferred, mapInput } from "../validation";
import { authConfigFiles } from "./authFiles";
import { type LdapSettings, buildLdapServerEntry, getLdapServerNames } from "./ldap";
import { buildSamlProviderEntries, type SamlSettings } from "./saml";
import type { LoginSettings } from "./settings";

const mountPath = "/etc/ssl/ldap";

/** Lists the changes to OpenNebula's configuration files that configure the authentication drivers. */
export function listLoginChanges(login: LoginSettings = {}): ResolvedSetting[] {
  const { ldap = [], saml, defaultAuth, enforceSecondFactor } = login;
  const { oned, sunstone } = authConfigFiles;
  return [
    ...buildChanges("defaultAuth", oned, "DEFAULT_AUTH", defaultAuth),
    ...(ldap.length > 0 ? buildLdapChanges(ldap) : []),
    ...(saml ? buildSamlChanges(saml) : []),
    ...(enforceSecondFactor === true
      ? buildChanges("enforceSecondFactor", sunstone, "enforce_2fa", true)
      : []),
  ];
}

/**
 * Builds the changes that set a key to a value, which may be nested. Each Output in it may be a secret, so it gets its
 * own change and its own key in the Secret.
 */
function buildChanges(
  property: string,
  file: string,
  path: string,
  value: unknown,
): ResolvedSetting[] {
  if (value === undefined) return [];
  const setting = { file, path, action: SettingAction.Set, input: `login.${property}` };
  if (isDeferred(value)) {
    const text = pulumi.secret(mapInput<unknown, string>(value, String));
    const secretKey = getSecretKey(setting);
    return [{ ...setting, value: text, format: "text", secret: true, secretKey }];
  }
  const secrets: ResolvedSetting[] = [];
  const extractSecrets = (node: unknown, keyPath: string): unknown => {
    if (keyPath.endsWith(":idp_cert")) return pulumi.unsecret(pulumi.output(node));
    if (isDeferred(node)) {
      secrets.push(...buildChanges(property, file, keyPath, node));
      return undefined;
    }
    if (!isObject(node)) return node;
    const entries = Object.entries(node);
    return Object.fromEntries(
      entries.map(([key, child]) => [key, extractSecrets(child, `${keyPath}/${key}`)]),
    );
  };
  const json = pulumi.jsonStringify(extractSecrets(value, path));
  return [{ ...setting, value: json, secret: false }, ...secrets];
}

// Total timeout of all LDAP servers. It leaves 10 of oned's 90 seconds for driver startup and group lookups.
const totalTimeoutSeconds = 80;

function buildLdapChanges(directories: readonly LdapSettings[]): ResolvedSetting[] {
  const { ldap: file } = authConfigFiles;
  const names = getLdapServerNames(directories);
  const maxTimeoutSeconds = Math.max(1, Math.floor(totalTimeoutSeconds / names.flat().length));
  const servers = directories.flatMap((directory, directoryIndex) =>
    directory.hosts.flatMap((host, index) => {
      const caFile = directory.caCertificate && `${mountPath}/${getCaFileName(directoryIndex)}`;
      const timeoutSeconds = Math.min(directory.timeoutSeconds, maxTimeoutSeconds);
      const entry = buildLdapServerEntry({ ...directory, timeoutSeconds }, host, caFile);
      const name = names[directoryIndex]?.[index] ?? "";
      return buildChanges(`ldap[${directoryIndex}]`, file, name, entry);
    }),
  );
  return [...servers, ...buildChanges("ldap", file, ":order", names)];
}

function buildSamlChanges(saml: SamlSettings): ResolvedSetting[] {
  const { saml: file, fireedge } = authConfigFiles;
  const providers = mapInput(saml.identityProviders, buildSamlProviderEntries);
  const buildProviders = (value: unknown) =>
    buildChanges("saml.identityProviders", file, ":identity_providers", value);
  return [
    ...buildChanges("saml.entityId", file, ":sp_entity_id", saml.entityId),
    ...buildChanges("saml.acsUrl", file, ":acs_url", saml.acsUrl),
    ...(isDeferred(providers)
      ? buildProviders(pulumi.jsonStringify(providers)).map((change) => ({
          ...change,
          format: "json" as const,
        }))
      : buildProviders(providers)),
    ...buildChanges("saml.signInUrl", fireedge, "auth_redirect", saml.signInUrl),
  ];
}

function getCaFileName(directoryIndex: number): string {
  return `directory-${directoryIndex + 1}.pem`;
}

/** Mounts the CA certificates of the LDAP directories in the oned container. */
export function createLdapCaVolume(scope: Scope, { ldap = [] }: LoginSettings = {}): PodPart {
  const certificates = ldap.flatMap(({ caCertificate }, directoryIndex) =>
    caCertificate === undefined ? [] : [[getCaFileName(directoryIndex), caCertificate] as const],
  );
  if (certificates.length === 0) return {};
  const secret = createSecret(scope, `${scope.name}-ldap`, Object.fromEntries(certificates));
  return {
    volumes: [buildSecretVolume("ldap", secret)],
    oned: { volumeMounts: [{ name: "ldap", mountPath, readOnly: true }] },
  };
}
