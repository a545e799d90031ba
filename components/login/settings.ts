import type * as pulumi from "@pulumi/pulumi";
import { rejectConflictingSettings, type ResolvedSetting } from "../configuration";
import { getDaemonSettings, type Services } from "../daemons";
import { isAtLeast } from "../util";
import type { Problems } from "../validation";
import { authConfigFiles } from "./authFiles";
import { type LdapDirectory, type LdapSettings, resolveLdapDirectory } from "./ldap";
import { resolveSaml, type Saml, type SamlSettings } from "./saml";

/** OpenNebula's authentication drivers for external users. */
export const LoginDriver = { Ldap: "ldap", Saml: "saml" } as const;
export type LoginDriver = (typeof LoginDriver)[keyof typeof LoginDriver];

/**
 * External authentication (LDAP and SAML single sign-on), and two-factor authentication. Passwords and Outputs are stored
 * in a Secret, and other values in a ConfigMap.
 */
export interface Login {
  /** LDAP directories, tried in order until one accepts the credentials. Default: none. */
  ldap?: LdapDirectory[];
  /** Single sign-on through SAML 2.0 identity providers. Default: none. */
  saml?: Saml;
  /**
   * Driver that creates an account at a new user's first login: "ldap" or "saml". OpenNebula supports only one such
   * driver, so an administrator must create the accounts for the other. Required if both `ldap` and `saml` are set.
   * Sets DEFAULT_AUTH in /etc/one/oned.conf. Default: the configured driver.
   */
  defaultAuth?: LoginDriver;
  /**
   * Requires two-factor authentication (2FA) for password logins to Sunstone, which guides users through the setup.
   * Does not apply to the API or to SAML. If false, 2FA is optional for each user. Requires OpenNebula 7.2 or later.
   * Sets `enforce_2fa` in /etc/one/fireedge/sunstone/sunstone-server.conf. Default: false.
   */
  enforceSecondFactor?: boolean;
}

export interface LoginSettings extends Login {
  readonly ldap?: LdapSettings[];
  readonly saml?: SamlSettings;
}

/** Inputs that determine the login URL, and the network from which LDAP servers are reached. */
interface LoginContext {
  readonly publicUrl?: pulumi.Input<string>;
  readonly expose?: { readonly hostNetwork?: boolean };
}

export function resolveLogin(
  problems: Problems,
  login: Login | undefined,
  { publicUrl, expose }: LoginContext,
): LoginSettings | undefined {
  if (login === undefined) return undefined;
  const { ldap = [], saml, enforceSecondFactor = false } = login;
  const directories = ldap.map((directory, index) =>
    resolveLdapDirectory(problems, `login.ldap[${index}]`, directory, expose?.hostNetwork ?? false),
  );
  return {
    ldap: directories,
    saml: saml && resolveSaml(problems, saml, publicUrl),
    defaultAuth: resolveDefaultAuth(problems, login),
    enforceSecondFactor,
  };
}

const examples: Readonly<Record<LoginDriver, string>> = {
  ldap: '`ldap: [{ hosts: [ldap.example.net], base: "dc=example,dc=net" }]`',
  saml: "`saml: { entityId: opennebula, identityProviders: [{ issuer: …, certificate: … }] }`",
};

function resolveDefaultAuth(
  problems: Problems,
  { ldap = [], saml, defaultAuth }: Login,
): LoginDriver | undefined {
  const configured = [
    ...(ldap.length === 0 ? [] : [LoginDriver.Ldap]),
    ...(saml === undefined ? [] : [LoginDriver.Saml]),
  ];
  if (defaultAuth === undefined && configured.length > 1) {
    const violation =
      'is required if both `ldap` and `saml` are set, because OpenNebula creates accounts at first login for only one driver. Set it to "ldap" or "saml".';
    problems.addWithoutValue("login.defaultAuth", violation, "Required");
  }
  if (defaultAuth !== undefined && !configured.includes(defaultAuth)) {
    const violation = `requires \`login.${defaultAuth}\`. Add ${examples[defaultAuth]} under \`login\`, or remove this property.`;
    problems.add("login.defaultAuth", defaultAuth, violation, "Conflict");
  }
  return defaultAuth ?? configured[0];
}

/** Settings that can conflict with `login`. */
interface RelatedSettings {
  readonly version: string;
  readonly services: Services;
  readonly login?: LoginSettings;
  readonly configurationChanges: readonly ResolvedSetting[];
}

/** Checks `login` against the OpenNebula version, the FireEdge service and overlapping `settings` entries. */
export function checkLogin(
  problems: Problems,
  { login = {}, configurationChanges, ...frontEnd }: RelatedSettings,
): void {
  if (login.saml !== undefined) checkSunstoneSupport(problems, "login.saml", frontEnd);
  if (login.enforceSecondFactor === true) {
    checkSunstoneSupport(problems, "login.enforceSecondFactor", frontEnd);
  }
  if (isAtLeast(frontEnd.version, "7.2")) rejectProxyAuth(problems, configurationChanges);
  const keys = [
    [authConfigFiles.oned, "DEFAULT_AUTH", "defaultAuth", login.defaultAuth],
    [
      authConfigFiles.sunstone,
      "enforce_2fa",
      "enforceSecondFactor",
      login.enforceSecondFactor || undefined,
    ],
    [authConfigFiles.fireedge, "auth_redirect", "saml.signInUrl", login.saml?.signInUrl],
  ] as const;
  const configured = keys
    .filter(([, , , value]) => value !== undefined)
    .map(([file, path, argument]) => ({ file, path, argument: `login.${argument}` }));
  rejectConflictingSettings(problems, configurationChanges, configured);
}

// Rejects proxy authentication: after 7.0, FireEdge trusts the username from the browser, not from the proxy.
function rejectProxyAuth(problems: Problems, changes: readonly ResolvedSetting[]): void {
  for (const [index, { file, path, value }] of changes.entries()) {
    if (file !== authConfigFiles.fireedge || path !== "auth") continue;
    if (value !== "remote" && value !== "x509") continue;
    const violation =
      "would let anyone log in by typing a username, because FireEdge 7.2 and later ignore the proxy's authentication. Remove the entry, and use `login.saml`.";
    problems.add(`settings[${index}].value`, value, violation, "NotSupported");
  }
}

function checkSunstoneSupport(
  problems: Problems,
  property: string,
  { version, services }: Pick<RelatedSettings, "version" | "services">,
): void {
  if (!isAtLeast(version, "7.2")) {
    const violation = `requires OpenNebula 7.2 or later, but \`version\` is ${version}. Upgrade, or remove this property.`;
    problems.addWithoutValue(property, violation, "NotSupported");
  }
  if (!getDaemonSettings(services, "fireedge").enabled) {
    const violation =
      "requires Sunstone, but `services.fireedge.enabled` is false. Enable FireEdge, or remove this property.";
    problems.addWithoutValue(property, violation, "Conflict");
  }
}
