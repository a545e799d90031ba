import * as pulumi from "@pulumi/pulumi";
import { describeValidation } from "../../../support/validation/problems";

const master = "http://192.0.2.10:2633/RPC2";
const credentials = { oneadminPassword: "the-masters-password" };
const slave = { mode: "slave", master } as const;

describeValidation("federation", (args) => ({ credentials, ...args }), {
  valid: [
    { federation: { mode: "master" } },
    { federation: { ...slave, zone: "paris.eu", force: true }, replicas: 1 },
    { federation: { mode: "slave", master: pulumi.output(master) } },
    { federation: slave, tls: { certificateSecret: "public" } },
  ],
  invalid: [
    [{ federation: { mode: "slave" } }, "Required", "federation.master"],
    [{ federation: { ...slave, mode: "master" } }, "Conflict", "federation.master"],
    [
      { federation: { ...slave, master: "http://192.0.2.10:2633" } },
      "Invalid",
      "federation.master",
    ],
    [{ federation: { ...slave, zone: "OpenNebula" } }, "Invalid", "federation.zone"],
    [{ federation: slave, credentials: {} }, "Required", "credentials.oneadminPassword"],
    [
      { federation: slave, keyRotation: { serveradminGeneration: 2 } },
      "Conflict",
      "keyRotation.serveradminGeneration",
    ],
    [{ federation: slave, tls: { selfSigned: {} } }, "Conflict", "tls"],
    [{ federation: slave, expose: { type: "LoadBalancer" } }, "Conflict", "tls"],
    [
      {
        federation: slave,
        settings: [{ file: "/etc/one/oned.conf", path: "FEDERATION/MODE", value: "CACHE" }],
      },
      "Conflict",
      "settings",
    ],
  ],
});
