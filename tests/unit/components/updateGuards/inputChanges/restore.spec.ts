import * as pulumi from "@pulumi/pulumi";
import {
  checkRestoredPod,
  checkRestoreWhileRunning,
  checkRestoreRemoval,
} from "../../../../../components/updateGuards/inputChanges/restore";
import type { HookInputs } from "../../../../../components/validation";
import { describeGuard } from "../describeGuard";

const restore = { snapshot: "latest" };
const credentials = { oneadminPassword: "a", sshPrivateKey: "b", sshHostKey: "c" };
const failed = {};

describeGuard("the guard against removing restore", checkRestoreRemoval, {
  rejects: [
    {
      code: "RestoredCredentialsLost",
      facts: ["credentials.oneadminPassword, credentials.sshPrivateKey."],
      updates: [[{ restore }, { credentials: { sshHostKey: "c" } }]],
    },
  ],
  accepts: [
    [{}, { restore }],
    [{ restore }, { restore: { snapshot: "0a1b2c3d" } }],
    [{ restore }, { credentials }],
    [{ restore }, {}, failed],
  ],
});

type Variables = Readonly<Record<string, string | undefined>>;

/** Builds a StatefulSet that has a restore container if `request` is set. */
function buildStatefulSet(request?: string, extraEnv: Variables = {}): object {
  const env = (variables: Variables): object[] =>
    Object.keys(variables).map((key) => ({ name: `OPENNEBULA_${key}`, value: variables[key] }));
  const restoring = { name: "restore", env: env({ RESTORE_REQUEST: request, ...extraEnv }) };
  const initContainers = [
    ...(request === undefined ? [] : [restoring]),
    { name: "prepare", env: env(extraEnv) },
  ];
  return { spec: { template: { spec: { initContainers } } } };
}
const [plain, restored] = [buildStatefulSet(), buildStatefulSet("latest")];
// In a preview, a property that contains an unknown value is an Output.
const unknown = { spec: pulumi.output(restored) };

const checkWithoutCredentials = (inputs: HookInputs): void => {
  checkRestoredPod(inputs, {});
};

describeGuard("the guard against removing the restore container", checkWithoutCredentials, {
  rejects: [
    { code: "RestoredCredentialsLost", facts: ["restore: "], updates: [[restored, plain]] },
  ],
  accepts: [
    [plain, plain],
    [plain, restored],
    [restored, restored],
    [restored, unknown],
  ],
});

const forced = (request: string): object => buildStatefulSet(request, { RESTORE_FORCE: "yes" });
const migrated = (digit: string): object =>
  buildStatefulSet(`latest of migration-${digit.repeat(16)} in sftp:staging`);

describeGuard("the guard against restoring into a running front-end", checkRestoreWhileRunning, {
  rejects: [
    {
      code: "RestoreRepeated",
      facts: ["`force: true`", "`restore.repository`"],
      updates: [
        [forced("latest of one/one in s3:old"), forced("latest of one/one in s3:new")],
        [
          forced("latest of one/one in s3:old as of 2026-01-31T12:00:00Z"),
          forced("latest of one/one in its own backups as of 2026-01-31T12:00:00Z"),
        ],
      ],
    },
    {
      code: "RestoreNotForced",
      facts: ["`force: true`"],
      updates: [
        [plain, restored],
        [restored, buildStatefulSet("0a1b2c3d")],
        [restored, migrated("a")],
        [migrated("a"), restored],
      ],
    },
  ],
  accepts: [
    [plain, buildStatefulSet("latest", { RESTORE_FORCE: "yes" })],
    [migrated("a"), migrated("b")],
    [buildStatefulSet("latest of one/one in s3:old"), forced("latest of one/one in s3:new")],
    [forced("latest of one/one in s3:old"), forced("0a1b2c3d of one/one in s3:old")],
    [
      forced("latest of one/one in s3:old"),
      forced("latest of one/one in s3:old as of 2026-01-31T12:00:00Z"),
    ],
    [plain, buildStatefulSet("latest", { DB_HOST: "one-database" })],
    [restored, restored],
    [restored, plain],
    [plain, unknown],
  ],
});
