import { randomBytes } from "node:crypto";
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

const comparison = "/usr/local/lib/opennebula-kubernetes/twin/comparison.rb";
const rows = "/var/lib/one/twin/rows";

/** An upgrade on a twin, and its rollback. */
class Upgrade {
  private readonly databasePassword = randomBytes(16).toString("hex");
  private readonly home: Home;

  constructor(
    private readonly subject: Subject,
    private readonly twin: Twin,
  ) {
    const credentials = { oneadminPassword: twin.password, ...newKeys() };
    this.home = { namespace: twin.namespace, credentials };
  }

  /** Tries it, and tells what an upgrade of the front-end itself would do. */
  async run(source: BackupSource, keeps: boolean): Promise<Forecast> {
    const { subject, twin } = this;
    const { say } = twin.user;
    const drivers = await ownDrivers(this.twin.api, subject);
    const next = await this.objects(nextArgs(subject, this.home, drivers), "after");
    if (subject.running === undefined) return this.begin(source, next);
    const paths = drivers.map((file) => textAt(file, "path") ?? "");
    const former = formerArgs(subject, subject.running, this.home);
    await twin.apply(await this.objects(former, "before"));
    say(`Restores the newest backup of ${subject.name}.`);
    const backup = await twin.receive(source, "before");
    await twin.ready("before").catch((error: unknown) => {
      throw error instanceof StartFailure
        ? new Error(`The copy can't start as it was: ${reasonIn(error.message)}`, { cause: error })
        : error;
    });
    const before = packagedIn(await twin.run(digestCommand(paths)));
    say(`OpenNebula ${before.version} runs on the backup of ${backup.time}. Now the upgrade.`);
    const start = { version: before.version, backup, ...twin.network };
    return this.unlessRefused(start, async () => {
      const outage = await twin.change(next, "after");
      const after = packagedIn(await twin.run(digestCommand(paths)));
      const replicas = Number(subject.args["replicas"] ?? 1);
      const found = {
        ...(await this.findings()),
        ...{ next: after.version, outage },
        ...(replicas > 1 && { replicas }),
      };
      say(`OpenNebula ${after.version} answers. Now the rollback.`);
      const wayBack = await this.goBack(former, source, backup);
      if (keeps) await twin.change(next, "after", source);
      return { ...start, ...found, drivers: driverSentences(drivers, before, after), wayBack };
    });
  }

  /** Tries the first start of a front-end that begins with a backup. */
  private async begin(source: BackupSource, next: readonly JsonObject[]): Promise<Forecast> {
    const { subject, twin } = this;
    const { say } = twin.user;
    await twin.apply(next);
    say(`Restores the backup with which ${subject.name} begins.`);
    const backup = await twin.receive(source, "after");
    const start = { version: backup.version, backup, ...twin.network };
    return this.unlessRefused(start, async () => {
      const begun = performance.now();
      await twin.ready("after");
      const firstStart = (performance.now() - begun) / 1000;
      const { version } = packagedIn(await twin.run(digestCommand([])));
      return { ...start, ...(await this.findings()), next: version, firstStart, drivers: [] };
    });
  }

  /** Result of an upgrade, or why its pod can't start. */
  private async unlessRefused(start: Start, upgrade: () => Promise<Success>): Promise<Forecast> {
    try {
      return await upgrade();
    } catch (error) {
      if (!(error instanceof StartFailure)) throw error;
      const { message } = error;
      if (message.includes("a driver didn't start in time")) {
        throw new Error(`The upgrade can't be tested here: ${message}`, { cause: error });
      }
      return { ...start, failure: await this.failure(message) };
    }
  }

  private async findings(): Promise<Pick<Success, "database" | "compared">> {
    const database = databaseUpgrade(await this.twin.log());
    return { database, compared: comparedIn(await this.twin.run(["ruby", comparison, rows])) };
  }

  private async goBack(
    former: JsonObject,
    source: BackupSource,
    { seconds }: Backup,
  ): Promise<number | string> {
    try {
      const absence = await this.twin.change(await this.objects(former, "back"), "back", source);
      return absence + seconds;
    } catch (error) {
      if (!(error instanceof StartFailure)) throw error;
      return error.message;
    }
  }

  private async objects(args: JsonObject, stage: Stage): Promise<JsonObject[]> {
    const { name, declared } = this.subject;
    const shape = { stage, image: declared.image, isCutOff: this.twin.network.isCutOff };
    const objects = await simulatedObjects(name, args);
    return twinObjects(objects, shape).map((object) =>
      withDatabasePassword(object, this.databasePassword),
    );
  }

  private async failure(message: string): Promise<string[]> {
    const migrator = failedMigrator(await this.twin.log().catch(() => ""));
    return [reasonIn(message), ...(migrator === undefined ? [] : migratorSentences(migrator))];
  }
}

/** How a copy is made. */
export interface Means {
  readonly api: Api;
  /** What reads the backup for the copy in a namespace. */
  readonly readerFor: (namespace: string) => Promise<Reader>;
  /** The copy keeps running if its upgrade works. */
  readonly keeps: boolean;
}

/** Tries the upgrade of a front-end on a copy. Answers with the copy, too, if the user keeps it, and else deletes it. */
export async function attemptFor(
  subject: Subject,
  { api, readerFor, keeps }: Means,
  user: User,
): Promise<{ readonly forecast: Forecast; readonly kept?: Twin }> {
  const copy = new Twin(api, user, subject.name);
  let source: BackupSource | undefined;
  let isKept = false;
  try {
    await copy.settle(subject);
    source = await openSource(api, user, await readerFor(copy.namespace));
    const forecast = await new Upgrade(subject, copy).run(source, keeps);
    isKept = keeps && !("failure" in forecast);
    return { forecast, ...(isKept && { kept: copy }) };
  } finally {
    await Promise.all([source?.close(), isKept ? undefined : copy.remove()]);
  }
}

/** The cause in what a role says, without the advice for the pod of a real front-end. */
export function reasonIn(message: string): string {
  const [text = ""] = message.replace(/^[a-z-]+: /, "").split(" The database is as it was.");
  const [, cause] = /^the upgrade of the database from \S+ to \S+ failed: (.*)$/s.exec(text) ?? [];
  if (cause !== undefined) return `The database can't be upgraded: ${cause}`;
  return text.charAt(0).toUpperCase() + text.slice(1);
}

function comparedIn(output: string): Record<string, Compared> {
  const found = objectAt(JSON.parse(output) as Json);
  return Object.fromEntries(
    Object.entries(found).map(([kind, one]) => {
      const others = objectsAt(one, "others").map(
        (other) => `${textAt(other, "name") ?? ""} (${textAt(other, "reason") ?? ""})`,
      );
      return [kind, { same: Number(objectAt(one)["same"] ?? 0), others }];
    }),
  );
}
