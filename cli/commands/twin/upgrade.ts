import { randomBytes } from "node:crypto";
import { CodedError } from "../../../components/util";
import { parseStartFailure } from "../../lib/frontend/imageOutput";
import type { Api } from "../../lib/kubernetes/client";
import { newKeys, simulatedObjects } from "../../lib/simulation/manifests";
import { type Json, type JsonObject, objectAt, objectsAt, textAt } from "../../lib/util/json";
import type { Reader } from "./backup/readerPod";
import { type Backup, type BackupSource, openSource } from "./backup/source";
import { formerArgs, type Home, nextArgs } from "./clone/args";
import { StartFailure, Twin } from "./clone/clone";
import { digestCommand, driverSentences, ownDrivers, packagedIn } from "./clone/drivers";
import { type Stage, twinObjects, withDatabasePassword } from "./clone/manifests";
import type { Subject } from "./context";
import type { User } from "./interrupt";
import { databaseUpgrade, failedMigrator, migratorSentences } from "./report/databaseLog";
import type { Compared, Forecast, Start, Success } from "./report/report";

const comparisonScript = "/usr/local/lib/opennebula-kubernetes/twin/comparison.rb";
const rowsPath = "/var/lib/one/twin/rows";

/** Upgrades a clone and rolls it back. */
class UpgradeTest {
  private readonly databasePassword = randomBytes(16).toString("hex");
  private readonly home: Home;

  constructor(
    private readonly subject: Subject,
    private readonly twin: Twin,
  ) {
    const credentials = { oneadminPassword: twin.password, ...newKeys() };
    this.home = { namespace: twin.namespace, credentials };
  }

  /** Runs the test and predicts the outcome of upgrading the real front-end. */
  async run(source: BackupSource, keep: boolean): Promise<Forecast> {
    const { subject: target, twin: clone } = this;
    const { say: log } = clone.user;
    const drivers = await ownDrivers(this.twin.api, target);
    const next = await this.objects(nextArgs(target, this.home, drivers), "after");
    if (target.running === undefined) return this.begin(source, next);
    const paths = drivers.map((file) => textAt(file, "path") ?? "");
    const current = formerArgs(target, target.running, this.home);
    await clone.apply(await this.objects(current, "before"));
    log(`Restoring the newest backup of ${target.name}.`);
    const backup = await clone.receive(source, "before");
    await clone.ready("before").catch((error: unknown) => {
      if (!(error instanceof StartFailure)) throw error;
      const message = `The clone can't start before the upgrade: ${describeFailure(error.message)}`;
      throw new CodedError("CloneStartFailed", message, { cause: error });
    });
    const before = packagedIn(await clone.run(digestCommand(paths)));
    log(`Upgrading OpenNebula ${before.version}, restored from the backup of ${backup.time}.`);
    const start = { version: before.version, backup, ...clone.network };
    return this.unlessRefused(start, async () => {
      const outage = await clone.change(next, "after");
      const after = packagedIn(await clone.run(digestCommand(paths)));
      const replicas = Number(target.args["replicas"] ?? 1);
      const changes = await this.findings();
      const found = { ...changes, next: after.version, outage, ...(replicas > 1 && { replicas }) };
      log(`OpenNebula ${after.version} is ready. Testing the rollback.`);
      const wayBack = await this.goBack(current, source, backup);
      if (keep) await clone.change(next, "after", source);
      return { ...start, ...found, drivers: driverSentences(drivers, before, after), wayBack };
    });
  }

  /** Tests the first start of an undeployed front-end from its `restore` source. */
  private async begin(source: BackupSource, next: readonly JsonObject[]): Promise<Forecast> {
    const { subject: target, twin: clone } = this;
    const { say: log } = clone.user;
    await clone.apply(next);
    log(`Restoring the initial backup of ${target.name}.`);
    const backup = await clone.receive(source, "after");
    const start = { version: backup.version, backup, ...clone.network };
    return this.unlessRefused(start, async () => {
      const startTime = performance.now();
      await clone.ready("after");
      const firstStart = (performance.now() - startTime) / 1000;
      const { version } = packagedIn(await clone.run(digestCommand([])));
      return { ...start, ...(await this.findings()), next: version, firstStart, drivers: [] };
    });
  }

  /** Runs `upgrade`, and converts a pod that can't start into a failed test result. */
  private async unlessRefused(start: Start, upgrade: () => Promise<Success>): Promise<Forecast> {
    try {
      return await upgrade();
    } catch (error) {
      if (!(error instanceof StartFailure)) throw error;
      // A driver timeout means that the node is overloaded, not that the upgrade is broken.
      if (parseStartFailure(error.message).code === "DriverTimeout") {
        const message = `The upgrade can't be tested on this cluster: ${error.message}`;
        throw new CodedError("DriverTimeout", message, { cause: error });
      }
      const migrator = failedMigrator(await this.twin.log().catch(() => ""));
      const details = migrator ? migratorSentences(migrator) : [];
      return { ...start, failure: [describeFailure(error.message), ...details] };
    }
  }

  private async findings(): Promise<Pick<Success, "database" | "compared">> {
    const database = databaseUpgrade(await this.twin.log());
    const comparison = await this.twin.run(["ruby", comparisonScript, rowsPath]);
    return { database, compared: parseComparison(comparison) };
  }

  /** Returns the duration of the rollback in seconds, or the reason why the rollback failed. */
  private async goBack(current: JsonObject, source: BackupSource, { seconds }: Backup) {
    try {
      const downtime = await this.twin.change(await this.objects(current, "back"), "back", source);
      return downtime + seconds;
    } catch (error) {
      if (!(error instanceof StartFailure)) throw error;
      return error.message;
    }
  }

  private async objects(args: JsonObject, stage: Stage): Promise<JsonObject[]> {
    const { name, declared } = this.subject;
    const options = { stage, image: declared.image, isCutOff: this.twin.network.isCutOff };
    const objects = twinObjects(await simulatedObjects(name, args), options);
    return objects.map((object) => withDatabasePassword(object, this.databasePassword));
  }
}

export interface Means {
  readonly api: Api;
  /** Builds the backup reader for a clone in the given namespace. */
  readonly readerFor: (namespace: string) => Promise<Reader>;
  /** Keeps the clone running if the upgrade succeeds. */
  readonly keeps: boolean;
}

/** Tests a front-end's upgrade on a clone. Returns the clone if it is to be kept, and deletes it otherwise. */
export async function attemptFor(
  target: Subject,
  { api, readerFor, keeps: keep }: Means,
  session: User,
): Promise<{ readonly forecast: Forecast; readonly kept?: Twin }> {
  const clone = new Twin(api, session, target.name);
  let source: BackupSource | undefined;
  let isKept = false;
  try {
    await clone.settle(target);
    source = await openSource(api, session, await readerFor(clone.namespace));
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

function parseComparison(output: string): Record<string, Compared> {
  const entries = Object.entries(objectAt(JSON.parse(output) as Json)).map(([kind, entry]) => {
    const others = objectsAt(entry, "others").map(
      (other) => `${textAt(other, "name") ?? ""} (${textAt(other, "reason") ?? ""})`,
    );
    return [kind, { same: Number(objectAt(entry)["same"] ?? 0), others }] as const;
  });
  return Object.fromEntries(entries);
}
