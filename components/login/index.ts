// Authentication in addition to OpenNebula's local accounts: LDAP, SAML and two-factor authentication.
export { createLogin } from "./configureAuthDrivers";
export { type LdapDirectory, LdapEncryption, listLdapServers } from "./ldap";
export { checkLogin, type Login, LoginDriver, resolveLogin } from "./settings";
export {
  type IdentityProvider,
  getDuplicateIssuerWarnings,
  type Saml,
  SamlMappingMode,
} from "./saml";
