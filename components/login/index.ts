// Authentication in addition to OpenNebula's local accounts: LDAP, SAML and two-factor authentication.
export { createLdapCaVolume, listLoginChanges } from "./drivers";
export { type LdapDirectory, LdapEncryption, listLdapServers } from "./ldap";
export { checkLogin, type Login, LoginDriver, resolveLogin } from "./settings";
export * from "./saml";
