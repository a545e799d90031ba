import { rootCertificates } from "node:tls";
import { describeValidation } from "../../../support/validation/problems";

const [certificate = "", otherCertificate = ""] = rootCertificates;
const directory = { hosts: ["ldap.example.net"], base: "dc=example,dc=net" };
const provider = { issuer: "https://idp.example.net/realms/one", certificate };
const saml = {
  entityId: "opennebula",
  acsUrl: "https://one/fireedge/api/auth/acs",
  identityProviders: [provider],
};

describeValidation(
  "login.ldap",
  (overrides) => ({ login: { ldap: [{ ...directory, ...overrides }] } }),
  {
    valid: [
      {},
      {
        hosts: ["a.example.net.", "192.0.2.1", "fd00::1"],
        port: 3269,
        caCertificate: otherCertificate,
      },
      { user: "CN=Reader, Ümit,ou=x,dc=a", password: "12 'ä\"#", userField: "sAMAccountName" },
      { user: "reader@example.net", password: "0", encryption: "start_tls", defaultGroup: 0 },
      { groupField: "memberUid", userGroupField: "uid", group: "cn=a,dc=b", encryption: "none" },
      { groupField: "member:1.2.840.113556.1.4.1941", group: "cn=a,dc=b" },
    ],
    invalid: [
      [{ hosts: [] }, "Required", "login.ldap[0].hosts"],
      [{ hosts: ["ldaps://a"] }, "Invalid", "login.ldap[0].hosts[0]"],
      [{ hosts: ["localhost"] }, "Invalid", "login.ldap[0].hosts[0]"],
      [{ port: 0 }, "Invalid", "login.ldap[0].port"],
      [{ encryption: "tls" }, "NotSupported", "login.ldap[0].encryption"],
      [{ caCertificate: "canary" }, "Invalid", "login.ldap[0].caCertificate"],
      [
        { caCertificate: otherCertificate, encryption: "none" },
        "Conflict",
        "login.ldap[0].caCertificate",
      ],
      [{ timeoutSeconds: 0 }, "Invalid", "login.ldap[0].timeoutSeconds"],
      [{ user: "cn=a,dc=b" }, "Required", "login.ldap[0].password"],
      [{ password: "canary" }, "Required", "login.ldap[0].user"],
      [{ user: "a", password: ":canary" }, "Invalid", "login.ldap[0].password"],
      [{ user: "a", password: "canary\n" }, "Invalid", "login.ldap[0].password"],
      [{ base: "example.net" }, "Invalid", "login.ldap[0].base"],
      [{ base: "dc=a," }, "Invalid", "login.ldap[0].base"],
      [{ group: "cloud" }, "Invalid", "login.ldap[0].group"],
      [{ userField: "user name" }, "Invalid", "login.ldap[0].userField"],
      [{ userGroupField: "uid" }, "Conflict", "login.ldap[0].userGroupField"],
      ...["member:", "member:1", "member:x.1", "member=a)(cn"].map(
        (groupField) => [{ groupField }, "Invalid", "login.ldap[0].groupField"] as const,
      ),
      [{ defaultGroup: "users" }, "TypeInvalid", "login.ldap[0].defaultGroup"],
      [{ defaultGroup: -1 }, "Invalid", "login.ldap[0].defaultGroup"],
    ],
  },
);

describeValidation("login.saml", (overrides) => ({ login: { saml: { ...saml, ...overrides } } }), {
  valid: [
    {},
    { signInUrl: "https://idp.example.net/sso?client=one" },
    { identityProviders: [{ ...provider, mappingMode: "keycloak", group: "/staff/cloud" }] },
  ],
  invalid: [
    [{ acsUrl: "" }, "Required", "login.saml.acsUrl"],
    [{ acsUrl: "one" }, "Invalid", "login.saml.acsUrl"],
    [{ identityProviders: [] }, "Required", "login.saml.identityProviders"],
    [
      { identityProviders: [{ ...provider, certificate: certificate + otherCertificate }] },
      "Invalid",
      "login.saml.identityProviders[0].certificate",
    ],
    [
      { identityProviders: [{ ...provider, groupField: "it's" }] },
      "Invalid",
      "login.saml.identityProviders[0].groupField",
    ],
  ],
});

const acs = { publicUrl: "https://cloud.example.net" };
const setting = (file: string, path: string, value = "1") => ({
  settings: [{ file: `/etc/one/${file}`, path, value, action: "ins" }],
});
const proxyLogin = (value: string) => setting("fireedge-server.conf", "auth", value);
const access = { proxies: [{ range: "192.0.2.7/32" }] };

describeValidation("login", (args) => args, {
  valid: [
    { login: {} },
    { login: { ldap: [] } },
    { login: { ldap: [directory], saml, defaultAuth: "saml", enforceSecondFactor: true } },
    { login: { saml: { ...saml, acsUrl: undefined } }, ...acs },
    { login: { ldap: [{ ...directory, hosts: ["localhost"] }] }, expose: { hostNetwork: true } },
    { login: { ldap: [directory] }, ...setting("auth/ldap_auth.conf", "server 1/:auth_method") },
    { login: { enforceSecondFactor: false }, version: "7.0.1" },
    setting("oned.conf", "DEFAULT_AUTH"),
    proxyLogin("opennebula"),
    { ...proxyLogin("remote"), access, version: "7.0.1" },
  ],
  invalid: [
    [{ ...proxyLogin("remote"), access }, "NotSupported", "settings[0].value"],
    [{ ...proxyLogin("x509"), access, version: "7.2" }, "NotSupported", "settings[0].value"],
    [{ login: { ldap: [directory], saml } }, "Required", "login.defaultAuth"],
    [{ login: { ldap: [directory], defaultAuth: "saml" } }, "Conflict", "login.defaultAuth"],
    [{ login: { saml }, version: "7.0.1" }, "NotSupported", "login.saml"],
    [
      { login: { enforceSecondFactor: true }, services: { fireedge: { enabled: false } } },
      "Conflict",
      "login.enforceSecondFactor",
    ],
    [
      { login: { ldap: [directory] }, ...setting("oned.conf", "DEFAULT_AUTH") },
      "Conflict",
      "settings[0].path",
    ],
  ],
});
