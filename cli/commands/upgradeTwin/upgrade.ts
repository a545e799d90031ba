import { randomBytes } from "node:crypto";
import * as v from "valibot";
import { CodedError, getLibraryPath } from "../../../components/util";
import { parseStartFailure } from "../../lib/frontend/output";
import type { KubeApi } from "../../lib/kubernetes/client";
import type { KubeObject } from "../../lib/kubernetes/kinds";
import type { FrontEndInputs } from "../../lib/pulumi/componentValues";
import type { InterruptibleSession } from "../../lib/temporary/interrupts";
import { generateSshKeys, renderSimulation } from "../../lib/temporary/simulation";
import { listOf, numeric, parseShape, recordOf, stringOrEmpty } from "../../lib/util/shape";
import {
  type BackupReader,
  type BackupSource,
  type CloneBackup,
  openBackupSource,
} from "./backupReader";
import { CloneStartError, FrontEndClone } from "./clone";
import {
  buildDigestCommand,
  describeDriverChanges,
  readCustomFiles,
  parseDriverDigests,
} from "./drivers";
import {
  buildCloneManifests,
  buildCurrentArgs,
  buildUpgradedArgs,
  type CloneIdentity,
  type CloneStage,
  withDatabasePassword,
} from "./manifests";
import { parseDatabaseUpgrade, findMigratorFailure, describeMigratorFailure } from "./migration";
import type {
  ObjectComparison,
  UpgradeTestResult,
  UpgradeBaseline,
  UpgradeSuccess,
} from "./report";
import type { UpgradeTarget } from "./targets";

const comparisonScript = getLibraryPath("twin/comparison.rb");
const rowsPath = "/var/lib/one/twin/rows";

/** Upgrades a clone and rolls it back. */
class UpgradeTest {
  private readonly databasePassword = randomBytes(16).toString("hex");
  private readonly identity: CloneIdentity;

  constructor(
    private readonly target: UpgradeTarget,
    private readonly clone: FrontEndClone,
  ) {
    const credentials = { oneadminPassword: clone.password, ...generateSshKeys() };
    this.identity = { namespace: clone.namespace, credentials };
  }

  /** Runs the test and predicts the outcome of upgrading the real front-end. */
  async run(source: BackupSource, keep: boolean): Promise<UpgradeTestResult> {
    const { target, clone } = this;
    const { log } = clone.session;
    const drivers = await readCustomFiles(clone.api, target, "remotes");
    const configFiles = await readCustomFiles(clone.api, target, "configFiles");
    const next = await this.buildManifests(
      buildUpgradedArgs(target, this.identity, drivers, configFiles),
      "after",
    );
    if (target.running === undefined) return this.testFirstStart(source, next);
    const paths = drivers.map((file) => file.path ?? "");
    const current = buildCurrentArgs(target, target.running, this.identity);
    await clone.apply(await this.buildManifests(current, "before"));
    log(`Restoring the newest backup of ${target.name}.`);
    const backup = await clone.receiveBackup(source, "before");
    await clone.waitUntilReady("before").catch((error: unknown) => {
      if (!(error instanceof CloneStartError)) throw error;
      const message = `The clone can't start before the upgrade: ${describeFailure(error.message)}`;
      throw new CodedError("CloneStartFailed", message, { cause: error });
    });
    const before = parseDriverDigests(await clone.run(buildDigestCommand(paths)));
    log(`Upgrading OpenNebula ${before.version}, restored from the backup of ${backup.time}.`);
    const start = { version: before.version, backup, ...clone.network };
    return this.catchStartFailure(start, async () => {
      const outage = await clone.rollOut(next, "after");
      const after = parseDriverDigests(await clone.run(buildDigestCommand(paths)));
      const replicas = Number(target.args.replicas ?? 1);
      const changes = await this.readChanges();
      const found = { ...changes, next: after.version, outage, ...(replicas > 1 && { replicas }) };
      log(`OpenNebula ${after.version} is ready. Testing the rollback.`);
      const wayBack = await this.rollBack(current, source, backup);
      if (keep) await clone.rollOut(next, "after", source);
      return {
        ...start,
        ...found,
        drivers: describeDriverChanges(drivers, before, after),
        wayBack,
      };
    });
  }

  /** Tests the first start of an undeployed front-end from its `restore` source. */
  private async testFirstStart(
    source: BackupSource,
    next: readonly KubeObject[],
  ): Promise<UpgradeTestResult> {
    const { target, clone } = this;
    const { log } = clone.session;
    await clone.apply(next);
    log(`Restoring the initial backup of ${target.name}.`);
    const backup = await clone.receiveBackup(source, "after");
    const start = { version: backup.version, backup, ...clone.network };
    return this.catchStartFailure(start, async () => {
      const startTime = performance.now();
      await clone.waitUntilReady("after");
      const firstStart = (performance.now() - startTime) / 1000;
      const { version } = parseDriverDigests(await clone.run(buildDigestCommand([])));
      return { ...start, ...(await this.readChanges()), next: version, firstStart, drivers: [] };
    });
  }

  /** Runs `upgrade`, and converts a pod that can't start into a failed test result. */
  private async catchStartFailure(
    start: UpgradeBaseline,
    upgrade: () => Promise<UpgradeSuccess>,
  ): Promise<UpgradeTestResult> {
    try {
      return await upgrade();
    } catch (error) {
      if (!(error instanceof CloneStartError)) throw error;
      // A driver timeout means that the node is overloaded, not that the upgrade is broken.
      if (parseStartFailure(error.message).code === "DriverTimeout") {
        const message = `The upgrade can't be tested on this cluster: ${error.message}`;
        throw new CodedError("DriverTimeout", message, { cause: error });
      }
      const migrator = findMigratorFailure(await this.clone.readLog().catch(() => ""));
      const details = migrator ? describeMigratorFailure(migrator) : [];
      return { ...start, failure: [describeFailure(error.message), ...details] };
    }
  }

  private async readChanges(): Promise<Pick<UpgradeSuccess, "database" | "compared">> {
    const database = parseDatabaseUpgrade(await this.clone.readLog());
    const comparison = await this.clone.run(["ruby", comparisonScript, rowsPath]);
    return { database, compared: parseComparison(comparison) };
  }

  /** Returns the duration of the rollback in seconds, or the reason why the rollback failed. */
  private async rollBack(current: FrontEndInputs, source: BackupSource, { seconds }: CloneBackup) {
    try {
      const downtime = await this.clone.rollOut(
        await this.buildManifests(current, "back"),
        "back",
        source,
      );
      return downtime + seconds;
    } catch (error) {
      if (!(error instanceof CloneStartError)) throw error;
      return error.message;
    }
  }

  private async buildManifests(args: FrontEndInputs, stage: CloneStage): Promise<KubeObject[]> {
    const { name, declared } = this.target;
    const options = { stage, image: declared.image, isCutOff: this.clone.network.isCutOff };
    const objects = buildCloneManifests(await renderSimulation(name, args), options);
    return objects.map((object) => withDatabasePassword(object, this.databasePassword));
  }
}

export interface UpgradeTestOptions {
  readonly api: KubeApi;
  readonly buildReader: (namespace: string) => Promise<BackupReader>;
  /** Keeps the clone running if the upgrade succeeds. */
  readonly keep: boolean;
}

/** Tests a front-end's upgrade on a clone. Returns the clone if it is to be kept, and deletes it otherwise. */
export async function testUpgrade(
  target: UpgradeTarget,
  { api, buildReader, keep }: UpgradeTestOptions,
  session: InterruptibleSession,
): Promise<{ readonly forecast: UpgradeTestResult; readonly kept?: FrontEndClone }> {
  const clone = new FrontEndClone(api, session, target.name);
  let source: BackupSource | undefined;
  let isKept = false;
  try {
    await clone.createNamespace(target);
    source = await openBackupSource(api, session, await buildReader(clone.namespace));
    const forecast = await new UpgradeTest(target, clone).run(source, keep);
    isKept = keep && !("failure" in forecast);
    return { forecast, ...(isKept && { kept: clone }) };
  } finally {
    await Promise.all([source?.close(), isKept ? undefined : clone.remove()]);
  }
}

function describeFailure(message: string): string {
  const { code, reason } = parseStartFailure(message);
  if (code === "DatabaseUpgradeFailed") return `The database can't be upgraded: ${reason}`;
  return reason.charAt(0).toUpperCase() + reason.slice(1);
}

const comparisonShape = recordOf(
  v.object({
    same: v.nullish(numeric, 0),
    others: listOf(v.object({ name: stringOrEmpty, reason: stringOrEmpty })),
  }),
);

function parseComparison(output: string): Record<string, ObjectComparison> {
  const kinds = parseShape(comparisonShape, output, "the comparison of the clone's objects");
  const entries = Object.entries(kinds).map(([kind, entry]) => {
    const others = entry.others.map(({ name, reason }) => `${name} (${reason})`);
    return [kind, { same: entry.same, others }] as const;
  });
  return Object.fromEntries(entries);
}
