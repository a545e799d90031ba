// Authentication in addition to OpenNebula's local accounts: LDAP, SAML and two-factor authentication.
export { createLogin } from "./changes";
export { type LdapDirectory, LdapEncryption, ldapServers } from "./ldap";
export { checkLogin, type Login, LoginDriver, type LoginSettings, resolveLogin } from "./login";
export { type IdentityProvider, repeatedIssuers, type Saml, SamlMappingMode } from "./saml";
