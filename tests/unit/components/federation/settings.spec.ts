import * as pulumi from "@pulumi/pulumi";
import { itJudges } from "../../../support/ruleTable";

const master = "http://192.0.2.10:2633/RPC2";
const credentials = { oneadminPassword: "the-masters-password" };
const slave = { mode: "slave", master } as const;

itJudges("federation", (args) => ({ credentials, ...args }), {
  allowed: [
    { federation: { mode: "master" } },
    { federation: { ...slave, zone: "paris.eu", force: true }, replicas: 1 },
    { federation: { mode: "slave", master: pulumi.output(master) } },
    { federation: slave, tls: { certificateSecret: "public" } },
  ],
  refused: [
    [{ federation: { mode: "slave" } }, "federation.master: is missing; write `master: …`"],
    [{ federation: { ...slave, mode: "master" } }, "federation.master: is for a zone that joins"],
    [
      { federation: { ...slave, master: "http://192.0.2.10:2633" } },
      "isn't the URL of an XML-RPC API",
    ],
    [{ federation: { ...slave, zone: "OpenNebula" } }, "can't be the name of this zone"],
    [{ federation: slave, credentials: {} }, "credentials.oneadminPassword: is missing, and all"],
    [{ federation: slave, keyRotation: { serveradminGeneration: 2 } }, "is for the master; a zone"],
    [{ federation: slave, tls: { selfSigned: {} } }, "tls.selfSigned: has an authority that"],
    [
      {
        federation: slave,
        settings: [{ file: "/etc/one/oned.conf", path: "FEDERATION/MODE", value: "CACHE" }],
      },
      "settings: has keys of FEDERATION, which `federation` sets",
    ],
  ],
});
