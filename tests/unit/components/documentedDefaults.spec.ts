import { rootCertificates } from "node:tls";
import { expect } from "chai";
import { resolveSettings } from "../../../components/resolve";
import { getValue } from "../../../components/util";
import { getPodRestart, parseDefaultLiteral, splitDefault } from "../../../components/validation";
import { type OpenNebulaArgs, ServiceType } from "../../../index";
import { readExportedDocComments } from "../../../scripts/docs/docComments";
import { type PropertySpec, readSchema, getShortName } from "../../../scripts/docs/schema";
import { sampleKeys } from "../../support/util/sampleKeys";

const base = { version: "7.4.0", image: { build: { registry: "registry.example.net" } } };
const password = "a-password-of-it";
const keys = { accessKeyId: "id", secretAccessKey: "a-secret-key" };
const s3 = { s3: { bucket: "backups", ...keys } };
const copy = { s3: { bucket: "copies", ...keys, accessKeyId: "id-of-copies" } };
const sftp = {
  sftp: {
    host: "nas.example.net",
    user: "backup",
    path: "/srv/backups",
    hostKey: sampleKeys.openssh.publicKey,
    privateKey: sampleKeys.openssh.privateKey,
  },
};

/** Minimal inputs for each feature, so that every default applies in at least one of them. */
const minimalInputs: readonly OpenNebulaArgs[] = [
  {
    ...base,
    tproxy: {
      enabled: true,
      onegateRemoteAddr: "192.0.2.1",
      entries: [{ servicePort: 5432, remoteAddr: "192.0.2.2", remotePort: 5432 }],
    },
    storage: { datastores: {} },
    database: { host: "db", existingSecret: "db" },
    backup: { verify: {}, repository: { volume: {} } },
    metrics: { alerts: {} },
    access: {},
    restore: { repository: { volume: { existingClaim: "nas" } }, password },
    settings: [{ file: "/etc/one/oned.conf", path: "A", value: "1" }],
    tls: { selfSigned: {} },
    remotes: [{ path: "hooks/own", content: "#!/bin/sh\n" }],
    configFiles: [{ path: "own.conf", content: "a: b" }],
    pod: { volumes: [{ name: "spool", mountPath: "/mnt/spool" }] },
    hypervisors: [{ name: "kvm1" }],
    enrolment: { login: { privateKey: sampleKeys.openssh.privateKey } },
    login: { ldap: [{ hosts: ["ldap.example.net"], base: "dc=example,dc=net" }] },
  },
  {
    ...base,
    expose: { type: ServiceType.LoadBalancer },
    tproxy: {},
    packageLogin: { username: "customer", password },
    database: { bundled: {} },
    backup: { repository: s3, copy },
    vmBackup: { repository: { s3: { ...s3.s3, bucket: "vms", accessKeyId: "vms" } }, copy },
    restore: { repository: s3, password },
    tls: { issuer: { name: "internal" } },
  },
  {
    ...base,
    backup: { repository: sftp, copy: { ...sftp, locked: false } },
    restore: { repository: sftp, password },
    publicUrl: "https://cloud.example.net",
    ingress: { issuer: { name: "internal" } },
    login: {
      saml: {
        entityId: "one",
        identityProviders: [{ issuer: "idp", certificate: rootCertificates[0] ?? "" }],
      },
    },
    federation: { mode: "master" },
    recovery: {},
    hypervisors: [{ name: "kvm1", powerControl: { redfish: "https://kvm1-bmc.example.net" } }],
    showback: { costs: {} },
    vmBackup: { repository: { volume: {} }, copy: { ...sftp, locked: false } },
  },
];

interface DocumentedDefault {
  /** Path of the input, such as "settings[].action". */
  readonly path: string;
  readonly value: unknown;
}

/** Lists the defaults that doc comments state as literals. */
function listDocumentedDefaults(): DocumentedDefault[] {
  const { inputs, types } = readSchema();
  const packageTypes = readExportedDocComments();
  const collect = (path: string, spec: PropertySpec): DocumentedDefault[] => {
    const value = parseDefaultLiteral(
      splitDefault((spec.description ?? "").replace(/\s+/g, " ")).value,
    );
    const inner = spec.items ?? spec;
    const type = getShortName(inner.$ref ?? "");
    const elementPath = spec.items === undefined ? path : `${path}[]`;
    const members = packageTypes.has(type) ? Object.entries(types.get(type)?.properties ?? {}) : [];
    return [
      ...(value === undefined ? [] : [{ path, value }]),
      ...members.flatMap(([name, member]) => collect(`${elementPath}.${name}`, member)),
    ];
  };
  return Object.entries(inputs).flatMap(([name, spec]) => collect(name, spec));
}

describe("documented defaults", () => {
  const settings = minimalInputs.map((args) => {
    const resolved = resolveSettings("one", args);
    return { ...resolved, settings: resolved.configurationChanges };
  });
  const defaults = listDocumentedDefaults();

  it("are found for more than 30 inputs", () => {
    expect(defaults.length).to.be.greaterThan(30);
  });

  for (const { path, value } of defaults) {
    it(`${path} defaults to ${JSON.stringify(value)}`, () => {
      const keys = path.replaceAll("[]", ".0").split(".");
      expect(settings.map((candidate) => getValue(candidate, ...keys))).to.include(value);
    });
  }
});

describe("documented pod restarts", () => {
  for (const [path, expected] of [
    ["timeZone", "yes"],
    ["hypervisors", "no"],
    ["backup.schedule", "no"],
    ["showback.schedule", "sometimes"],
    ["showback.costs", "yes"],
    ["labels.team", "yes"],
  ] as const) {
    it(`reads "${expected}" for ${path}`, () => {
      expect(getPodRestart(path)).to.equal(expected);
    });
  }
});
