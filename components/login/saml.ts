import { X509Certificate } from "node:crypto";
import * as pulumi from "@pulumi/pulumi";
import {
  certificateInput,
  certificateRule,
  checkFields,
  checkWhenKnown,
  formatViolation,
  getIfKnown,
  mapInput,
  type Problems,
  type Rule,
  urlRule,
  type WithDefaults,
} from "../validation";
import { groupIdRule, yamlStringRule } from "./authFiles";

/** How an identity provider's group names are matched against OpenNebula's groups. */
export const SamlMappingMode = {
  /** Matches the exact name. */
  Strict: "strict",
  /** Matches Keycloak group paths: a member of "/a/b" is also a member of "/a". */
  Keycloak: "keycloak",
} as const;
export type SamlMappingMode = (typeof SamlMappingMode)[keyof typeof SamlMappingMode];

export interface IdentityProvider {
  /** Entity ID of the provider, as in the Issuer element of its assertions. Sets `:issuer` in saml_auth.conf. */
  issuer: pulumi.Input<string>;
  /** PEM-encoded certificate with which the provider signs assertions. Sets `:idp_cert` in saml_auth.conf. */
  certificate: pulumi.Input<string>;
  /** Assertion attribute that lists the user's groups. Sets `:group_field` in saml_auth.conf. Default: "member". */
  groupField?: string;
  /** Name of the group that may log in. Sets `:group_required` in saml_auth.conf. Default: all users may log in. */
  group?: pulumi.Input<string>;
  /**
   * Name of a group whose members become administrators of all their OpenNebula groups. Sets `:group_admin_name` in
   * saml_auth.conf. Default: none.
   */
  adminGroup?: pulumi.Input<string>;
  /**
   * How group names are matched: "strict", or "keycloak" for paths such as "/staff/cloud". Sets `:mapping_mode` in
   * saml_auth.conf. Default: "strict".
   */
  mappingMode?: SamlMappingMode;
  /**
   * ID of the OpenNebula group for users who match no group's SAML_GROUP attribute. Sets `:mapping_default` in
   * saml_auth.conf. Default: 1, which is "users".
   */
  defaultGroup?: number;
}

/** SAML 2.0 single sign-on for Sunstone. Requires OpenNebula 7.2 or later. Configures /etc/one/auth/saml_auth.conf. */
export interface Saml {
  /**
   * Entity ID (audience, or client ID) under which the identity providers know this OpenNebula. Sets `:sp_entity_id` in
   * saml_auth.conf.
   */
  entityId: pulumi.Input<string>;
  /**
   * Assertion consumer service (ACS) URL, to which browsers post the assertion. Sets `:acs_url` in saml_auth.conf.
   * Default: `publicUrl` followed by /fireedge/api/auth/acs.
   */
  acsUrl?: pulumi.Input<string>;
  /**
   * Sign-in URL at the identity provider, which Sunstone's login page links to. Sets `auth_redirect` in
   * /etc/one/fireedge-server.conf. Default: no link.
   */
  signInUrl?: pulumi.Input<string>;
  /** Trusted identity providers, at least one. Sets `:identity_providers` in saml_auth.conf. */
  identityProviders: pulumi.Input<IdentityProvider[]>;
}

const defaults = { groupField: "member", mappingMode: SamlMappingMode.Strict, defaultGroup: 1 };

export type IdentityProviderSettings = WithDefaults<IdentityProvider, keyof typeof defaults>;

export interface SamlSettings extends WithDefaults<Saml, "acsUrl"> {
  readonly identityProviders: pulumi.Input<IdentityProviderSettings[]>;
}

const attributeRule: Rule<string> = (value) =>
  value.includes("'")
    ? "contains a single quote, which OpenNebula rejects. Rename the attribute."
    : yamlStringRule(value);

const singleCertificateRule: Rule<string> = (value) =>
  certificateRule(value) ??
  (value.split("BEGIN CERTIFICATE").length > 2
    ? "contains several certificates. Use only the certificate that signs assertions."
    : undefined);

const rules = {
  entityId: yamlStringRule,
  acsUrl: urlRule,
  signInUrl: urlRule,
  identityProviders: {
    issuer: yamlStringRule,
    // Never print an invalid certificate in an error, because the user may have passed a private key by mistake.
    certificate: { ...certificateInput, rule: singleCertificateRule },
    groupField: attributeRule,
    group: yamlStringRule,
    adminGroup: yamlStringRule,
    defaultGroup: groupIdRule,
  },
};

export function resolveSaml(
  problems: Problems,
  saml: Saml,
  publicUrl: pulumi.Input<string> | undefined,
): SamlSettings {
  const path = "login.saml";
  const identityProviders = checkWhenKnown(problems, saml.identityProviders, (found, providers) => {
    const violation = "is empty. List at least one provider.";
    if (providers.length === 0) {
      found.addWithoutValue(`${path}.identityProviders`, violation, "Required");
    }
    return providers.map((provider) => ({ ...defaults, ...provider }));
  });
  if (saml.acsUrl === undefined && publicUrl === undefined) {
    const violation =
      "is required if `publicUrl` is not set. Set the top-level `publicUrl` to your URL, such as `publicUrl: https://cloud.example.net`.";
    problems.addWithoutValue(`${path}.acsUrl`, violation, "Required");
  }
  const acsUrl = mapInput(
    publicUrl ?? "",
    (url) => `${url.replace(/\/$/, "")}/fireedge/api/auth/acs`,
  );
  return { acsUrl, ...checkFields(problems, path, { ...saml, identityProviders }, rules) };
}

/** Returns warnings about duplicate issuers, which users may add to rotate a certificate but OpenNebula ignores. */
export function getDuplicateIssuerWarnings(saml: SamlSettings | undefined): string[] {
  const issuers = getIfKnown(saml?.identityProviders ?? [])?.map(({ issuer }) => issuer) ?? [];
  return issuers.flatMap((issuer, index) =>
    typeof issuer !== "string" || issuers.indexOf(issuer) === index
      ? []
      : formatViolation(
          `login.saml.identityProviders[${index}].issuer`,
          issuer,
          "duplicates an earlier entry, and OpenNebula uses only the first. When the provider changes its certificate, replace `certificate` in the first entry.",
        ),
  );
}

/** Builds the `:identity_providers` value for saml_auth.conf. */
export function buildSamlProviderEntries(providers: readonly IdentityProviderSettings[]): object {
  const entries = providers.map((provider, index): [string, object] => [
    `:provider_${index + 1}`,
    {
      ":issuer": provider.issuer,
      ":idp_cert": pulumi.output(provider.certificate).apply(toBase64Der),
      ":group_field": provider.groupField,
      ":group_required": provider.group,
      // Without an explicit value, OpenNebula makes the members of "cloud-admins" administrators.
      ":group_admin_name": provider.adminGroup ?? null,
      ":mapping_mode": provider.mappingMode,
      ":mapping_default": provider.defaultGroup,
    },
  ]);
  return Object.fromEntries(entries);
}

// Returns the certificate as one line of base64, without the PEM header and footer.
function toBase64Der(pem: string): string {
  return new X509Certificate(pem).raw.toString("base64");
}
