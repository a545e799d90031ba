import { rootCertificates } from "node:tls";
import { itJudges } from "../../../support/ruleTable";

const [certificate = "", other = ""] = rootCertificates;
const directory = { hosts: ["ldap.example.net"], base: "dc=example,dc=net" };
const provider = { issuer: "https://idp.example.net/realms/one", certificate };
const saml = {
  entityId: "opennebula",
  acsUrl: "https://one/fireedge/api/auth/acs",
  identityProviders: [provider],
};

itJudges("an LDAP directory", (change) => ({ login: { ldap: [{ ...directory, ...change }] } }), {
  allowed: [
    {},
    { hosts: ["a.example.net.", "192.0.2.1", "fd00::1"], port: 3269, caCertificate: other },
    { user: "CN=Reader, Ümit,ou=x,dc=a", password: "12 'ä\"#", userField: "sAMAccountName" },
    { user: "reader@example.net", password: "0", encryption: "start_tls", defaultGroup: 0 },
    { groupField: "memberUid", userGroupField: "uid", group: "cn=a,dc=b", encryption: "none" },
    { groupField: "member:1.2.840.113556.1.4.1941", group: "cn=a,dc=b" },
  ],
  refused: [
    [{ hosts: [] }, "login.ldap[0].hosts: is empty"],
    [
      { hosts: ["ldaps://a"] },
      'login.ldap[0].hosts[0]: "ldaps://a" is more than an address; write "a".',
    ],
    [{ hosts: ["localhost"] }, "by which the front-end's pod doesn't reach an LDAP server"],
    [{ port: 0 }, "login.ldap[0].port: 0 is not a port number"],
    [{ encryption: "tls" }, 'login.ldap[0].encryption: "tls" is not one of "simple_tls",'],
    [{ caCertificate: "canary" }, "login.ldap[0].caCertificate: the value (not shown) is not a c"],
    [{ caCertificate: other, encryption: "none" }, "has no effect with `encryption` "],
    [{ timeoutSeconds: 0 }, "timeoutSeconds: 0 is not a time to wait; give a whole number of se"],
    [{ user: "cn=a,dc=b" }, "login.ldap[0].password: is missing beside `user`; write `pass"],
    [{ password: "canary" }, "login.ldap[0].user: is missing beside `password`; write `u"],
    [{ user: "a", password: ":canary" }, "login.ldap[0].password: the value (not shown) begins w"],
    [{ user: "a", password: "canary\n" }, "has a new line or another character that can't be"],
    [{ base: "example.net" }, 'login.ldap[0].base: "example.net" is not a distinguished name'],
    [{ base: "dc=a," }, "is not a distinguished name"],
    [{ group: "cloud" }, 'login.ldap[0].group: "cloud" is not a distinguished name'],
    [{ userField: "user name" }, "is not the name of an LDAP attribute"],
    [{ userGroupField: "uid" }, "has an effect only with `groupField`"],
    ...["member:", "member:1", "member:x.1", "member=a)(cn"].map(
      (groupField) => [{ groupField }, "is not the name of an LDAP attribute"] as const,
    ),
    [{ defaultGroup: "users" }, "login.ldap[0].defaultGroup: is a string"],
    [{ defaultGroup: -1 }, "login.ldap[0].defaultGroup: -1 is not the ID of a group"],
  ],
});

itJudges("login by SAML", (change) => ({ login: { saml: { ...saml, ...change } } }), {
  allowed: [
    {},
    { signInUrl: "https://idp.example.net/sso?client=one" },
    { identityProviders: [{ ...provider, mappingMode: "keycloak", group: "/staff/cloud" }] },
  ],
  refused: [
    [{ acsUrl: "" }, "login.saml.acsUrl: is missing, and it follows from `publicUrl`; "],
    [{ acsUrl: "one" }, 'login.saml.acsUrl: "one" is not an http or https URL'],
    [{ identityProviders: [] }, "login.saml.identityProviders: is empty"],
    [{ identityProviders: [{ ...provider, certificate: certificate + other }] }, "has several cer"],
    [{ identityProviders: [{ ...provider, groupField: "it's" }] }, "has a quotation mark, which "],
  ],
});

const acs = { publicUrl: "https://cloud.example.net" };
const setting = (file: string, path: string, value = "1") => ({
  settings: [{ file: `/etc/one/${file}`, path, value, action: "ins" }],
});
const proxyLogin = (value: string) => setting("fireedge-server.conf", "auth", value);
const access = { proxies: [{ range: "192.0.2.7/32" }] };

itJudges("how people log in", (args) => args, {
  allowed: [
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
  refused: [
    [{ ...proxyLogin("remote"), access }, 'settings[0].value: "remote" lets everybody log in who'],
    [{ ...proxyLogin("x509"), access, version: "7.2" }, 'settings[0].value: "x509" lets everybod'],
    [{ login: { ldap: [directory], saml } }, "login.defaultAuth: is missing, and OpenNebula makes"],
    [{ login: { ldap: [directory], defaultAuth: "saml" } }, '"saml" needs `login.saml`;'],
    [{ login: { saml }, version: "7.0.1" }, "login.saml: needs OpenNebula 7.2 or later, and"],
    [
      { login: { enforceSecondFactor: true }, services: { fireedge: { enabled: false } } },
      "login.enforceSecondFactor: is about Sunstone, and `services.fireedge.enabled` is false",
    ],
    [
      { login: { ldap: [directory] }, ...setting("oned.conf", "DEFAULT_AUTH") },
      'settings[0].path: "DEFAULT_AUTH" is also set by `login.defaultAuth`; remove one of the two',
    ],
  ],
});
