import { rootCertificates } from "node:tls";
import * as pulumi from "@pulumi/pulumi";
import { itDeploys } from "../../../support/pulumi/deploymentCases";

const [caCertificate = ""] = rootCertificates;
const base = "dc=example,dc=net";
const hosts = ["a.example.net", pulumi.output("b.example.net")];
const reader = { user: "cn=r,dc=a", password: pulumi.secret("12") };
const file = "/etc/one/auth/ldap_auth.conf";
const customSetting = { file, action: "set", value: "9" } as const;

const tls =
  '":port":636,":timeout":5,":encryption":{":method":":simple_tls",":tls_options":{":verify_mode":1,' +
  '":ca_file":"/etc/ssl/ldap/directory-1.pem"}},":user":"cn=r,dc=a",' +
  '":base":"dc=example,dc=net",":user_field":"cn",":rfc2307bis":true,":user_group_field":"dn",":mapping_default":1}';
const plain =
  '":port":389,":timeout":26,":base":"dc=example,dc=net",":user_field":"uid",":rfc2307bis":false,' +
  '":group_field":"member",":user_group_field":"dn",":mapping_default":1}';

const ldapLines = [
  String.raw`/etc/one/oned.conf set DEFAULT_AUTH "\"ldap\""`,
  `${file} set "server 1" {":host":"a.example.net",${tls}`,
  `${file} set "server 2" {${tls}`,
  `${file} set "server 3" {":host":"192.0.2.1",${plain}`,
  `${file} set :order [["server 1","server 2"],["server 3"]]`,
  `${file} set "server 1/:timeout" 9`,
];
const secretValues = [
  ["server 1/:password", "ldap_auth.conf.server_1.password", "12"],
  ["server 2/:host", "ldap_auth.conf.server_2.host", "b.example.net"],
  ["server 2/:password", "ldap_auth.conf.server_2.password", "12"],
] as const;

const saml = "/etc/one/auth/saml_auth.conf";
const samlLines = [
  String.raw`/etc/one/oned.conf set DEFAULT_AUTH "\"saml\""`,
  `${saml} set :sp_entity_id "123"`,
  `${saml} set :acs_url "https://cloud.example.net/fireedge/api/auth/acs"`,
  `${saml} set :identity_providers {":provider_1":{":issuer":"urn:idp",":idp_cert":"${caCertificate
    .split("\n")
    .slice(1, -1)
    .join("")}",":group_field":"member",":group_admin_name":null,":mapping_mode":"strict",` +
    '":mapping_default":1}}',
  '/etc/one/fireedge-server.conf set auth_redirect "https://idp.example.net/sso"',
  "/etc/one/fireedge/sunstone/sunstone-server.conf set enforce_2fa true",
];

const toSettingsData = (all: readonly string[]) => ({
  settings: all.map((line) => `${line}\n`).join(""),
});

describe("external authentication", () => {
  itDeploys({
    "configures LDAP, and applies custom settings for the same servers last": {
      args: {
        login: {
          ldap: [
            { hosts, base, caCertificate, ...reader },
            {
              hosts: ["192.0.2.1"],
              base,
              encryption: "none",
              timeoutSeconds: 60,
              userField: "uid",
              groupField: "member",
            },
          ],
        },
        settings: [
          { ...customSetting, path: "server 1/:timeout" },
          { ...customSetting, path: "server 9/:timeout" },
        ],
        access: { destinations: [] },
      },
      objects: {
        "Secret one-secret-settings": {
          stringData: {
            ...toSettingsData(
              secretValues.map(([path, , value]) => `${file} set "${path}" "${value}"`),
            ),
            ...Object.fromEntries(secretValues.map(([, key, value]) => [key, value])),
          },
        },
        "ConfigMap one-settings": {
          data: {
            ...toSettingsData([...ldapLines, `${file} set "server 9/:timeout" 9`]),
            "secret-settings": secretValues
              .map(([path, key]) => `${file} set "${path}" @yaml:${key}\n`)
              .join(""),
          },
        },
        "Secret one-ldap": { stringData: { "directory-1.pem": caCertificate } },
        "StatefulSet one": {
          "containers.oned.volumeMounts.ldap.mountPath": "/etc/ssl/ldap",
          "containers.prepare.volumeMounts.ldap": undefined,
        },
        "NetworkPolicy one": { "spec.egress": /389.*192.0.2.1\/32/ },
      },
    },
    "configures SAML and enforces two-factor authentication": {
      args: {
        login: {
          saml: {
            entityId: "123",
            signInUrl: "https://idp.example.net/sso",
            identityProviders: [{ issuer: "urn:idp", certificate: caCertificate }],
          },
          enforceSecondFactor: true,
        },
        publicUrl: "https://cloud.example.net",
      },
      objects: {
        "ConfigMap one-settings": { data: toSettingsData(samlLines) },
        "Secret one-secret-settings": undefined,
        "Secret one-ldap": undefined,
      },
    },
  });
});
