import * as pulumi from "@pulumi/pulumi";
import {
  checkRestoredPod,
  checkRestoreOfRunning,
  checkRestoreRemoval,
} from "../../../../components/updateGuards/restoreChange";
import type { Inputs } from "../../../../components/validation";
import { itSays } from "../../../support/updateSteps";

const restore = { snapshot: "latest" };
const credentials = { oneadminPassword: "a", sshPrivateKey: "b", sshHostKey: "c" };
const failed = {};

itSays("a restore in the program", checkRestoreRemoval, {
  "leave it in, since it does nothing more, name another backup if it has failed, or give credentials.oneadminPassword, credentials.sshPrivateKey.":
    [[{ restore }, { credentials: { sshHostKey: "c" } }]],
  "": [
    [{}, { restore }],
    [{ restore }, { restore: { snapshot: "0a1b2c3d" } }],
    [{ restore }, { credentials }],
    [{ restore }, {}, failed],
  ],
});

type Variables = Readonly<Record<string, string | undefined>>;

/** A StatefulSet whose pods restore this request, if there is one. */
function podsOf(request?: string, more: Variables = {}): object {
  const env = (variables: Variables): object[] =>
    Object.keys(variables).map((key) => ({ name: `OPENNEBULA_${key}`, value: variables[key] }));
  const restoring = { name: "restore", env: env({ RESTORE_REQUEST: request, ...more }) };
  const initContainers = [
    ...(request === undefined ? [] : [restoring]),
    { name: "prepare", env: env(more) },
  ];
  return { spec: { template: { spec: { initContainers } } } };
}
const [plain, restored] = [podsOf(), podsOf("latest")];
// At preview, a property with anything unknown in it is an Output.
const unknown = { spec: pulumi.output(restored) };

const ofPod = (inputs: Inputs): void => {
  checkRestoredPod(inputs, {});
};

itSays("a pod that may have a backup's keys", ofPod, {
  "restore: is left out, and with it the backup's password and keys": [[restored, plain]],
  "": [
    [plain, plain],
    [plain, restored],
    [restored, restored],
    [restored, unknown],
  ],
});

const forced = (request: string): object => podsOf(request, { RESTORE_FORCE: "yes" });

itSays("a restore to a front-end that runs", checkRestoreOfRunning, {
  "restore: only the place of the backup has changed, and `force: true` is left from the last restore":
    [
      [forced("latest of one/one in s3:old"), forced("latest of one/one in s3:new")],
      [
        forced("latest of one/one in s3:old as of 2026-01-31T12:00:00Z"),
        forced("latest of one/one in its own backups as of 2026-01-31T12:00:00Z"),
      ],
    ],
  "restore: this front-end runs, and a restore replaces its users": [
    [plain, restored],
    [restored, podsOf("0a1b2c3d")],
  ],
  "": [
    [plain, podsOf("latest", { RESTORE_FORCE: "yes" })],
    [podsOf("latest of one/one in s3:old"), forced("latest of one/one in s3:new")],
    [forced("latest of one/one in s3:old"), forced("0a1b2c3d of one/one in s3:old")],
    [
      forced("latest of one/one in s3:old"),
      forced("latest of one/one in s3:old as of 2026-01-31T12:00:00Z"),
    ],
    [plain, podsOf("latest", { DB_HOST: "one-database" })],
    [restored, restored],
    [restored, plain],
    [plain, unknown],
  ],
});
