import { expect } from "chai";
import type { CommandResult } from "../../../cli/lib/pulumi/commandContext";
import { createRandom } from "../util/random";
import { MigrationModel } from "./model";
import { ModelServer } from "./server";

/** A random sequence of commands, kills and faults, during which a client writes to whichever front-end runs. */
export class MigrationSequence {
  /** What has happened, for the message of a failure. */
  readonly trace: string[] = [];
  private readonly model = new MigrationModel();
  private readonly random: () => number;
  private readonly violations = new Set<string>();
  private acknowledged: readonly string[] = [];
  /** The writes that the pod has accepted since it last took over, and whether the running command may drop them. */
  private changes: readonly string[] = [];
  private mayDiscard = false;
  private writes = 0;

  constructor(private readonly seed: number) {
    this.random = createRandom(seed);
    this.write();
    this.model.inspect(this.model.source);
    this.model.onStep = () => {
      if (this.random() < 0.02) this.reboot();
      this.checkInvariants();
      if (this.random() < 0.1) this.write();
    };
  }

  async run(length: number): Promise<void> {
    for (let index = 0; index < length; index++) await this.runEvent();
    await this.recover();
    expect([...this.violations], [`seed ${this.seed}`, ...this.trace].join("\n")).to.deep.equal([]);
  }

  private choose<T>(items: readonly T[]): T | undefined {
    return items[Math.floor(this.random() * items.length)];
  }

  private async runEvent(): Promise<void> {
    const { model } = this;
    const server = this.choose(model.servers) ?? model.source;
    const event = this.choose(
      "cutover cutover cutover back back to discard inspect inspect stale fault reboot".split(" "),
    );
    model.stepsLeft = this.random() < 0.5 ? Math.floor(this.random() * 50) : Infinity;
    this.trace.push(
      `${event ?? ""} (${server.name}, ${model.stepsLeft} steps, ${model.record?.id ?? ""})`,
    );
    if (event === "cutover") await this.cutOver();
    if (event === "back" || event === "discard") await this.back(undefined, event === "discard");
    if (event === "to") await this.back(server.name);
    if (event === "inspect") {
      model.inspect(
        model.servers.find((each) => model.listRunning().includes(each)) ?? model.source,
      );
    }
    if (event === "stale") model.record = this.choose(model.history);
    if (event === "reboot") this.reboot();
    if (event === "fault") {
      server.isMounted = this.random() < 0.6;
      server.isReachable = this.random() < 0.8;
      model.pod.isBroken = this.random() < 0.3;
    }
    this.checkInvariants();
  }

  private async cutOver(): Promise<void> {
    const { pod, servers } = this.model;
    const serving = servers.filter(({ record }) => record["fence"] === undefined);
    const result = this.checkMessage(await this.model.cutOver());
    this.require(
      result.code !== 0 || pod.phase === "running",
      "a cutover succeeded without a running pod",
    );
    const hasFenced = serving.some(({ record }) => record["fence"] !== undefined);
    this.require(!(hasFenced && pod.isBroken), "the source was stopped for a pod that can't start");
    this.require(!(hasFenced && result.text.includes("Nothing was stopped")), "a stop was denied");
    const isDown = hasFenced && this.model.listRunning().length === 0;
    this.require(
      !isDown || result.text.includes("migrate back --stack"),
      "an outage wasn't reported",
    );
  }

  private async back(to?: string, discardsChanges = false): Promise<void> {
    const { model } = this;
    const server = model.servers.find(({ name }) => name === (to ?? model.record?.source));
    // A server that a killed command has unfenced starts with the data that it had then.
    const isDecided = model.servers.some(
      ({ record, database }) => database.cloud === "cloud" && !record["fence"],
    );
    if (!isDecided) this.mayDiscard = discardsChanges;
    const { code, text } = this.checkMessage(await model.back(to, discardsChanges));
    if (code !== 0 || !text.includes("The cloud runs on")) return;
    this.require(
      server !== undefined && model.listRunning().includes(server),
      "a rollback succeeded without a running server",
    );
  }

  private checkMessage(result: CommandResult): CommandResult {
    this.trace.push(`  ${result.code} ${result.text.split("\n")[0] ?? ""}`);
    this.checkInvariants();
    return result;
  }

  /** Once the faults are repaired, the commands must be able to start the cloud, and to move it again. */
  private async recover(): Promise<void> {
    const { model } = this;
    this.trace.push("recovery");
    model.stepsLeft = Infinity;
    model.pod.isBroken = false;
    for (const server of model.servers) server.isMounted = server.isReachable = true;
    model.record = model.history.filter(({ id }) => id === model.pod.id).at(-1) ?? model.record;
    await this.back();
    const findOwner = () => model.servers.find((each) => model.listRunning().includes(each));
    for (const { name } of model.servers) if (findOwner() === undefined) await this.back(name);
    await this.back(findOwner()?.name);
    model.inspect(findOwner() ?? model.source);
    model.onStep = () => undefined;
    await this.cutOver();
    this.require(model.pod.phase === "running", "an earlier attempt blocks the migration");
  }

  private reboot(): void {
    const { pod, servers } = this.model;
    for (const server of servers) server.reboot();
    // A pod that runs has a database that works.
    if (pod.phase !== "running" || pod.hold !== undefined) pod.restart();
    pod.startOned();
  }

  private write(): void {
    const [owner] = this.model.listRunning();
    if (owner?.database === undefined || (owner instanceof ModelServer && !owner.isMounted)) return;
    const row = `write-${this.writes++}`;
    owner.database = { ...owner.database, rows: [...owner.database.rows, row] };
    owner.files = [...owner.files, row];
    this.acknowledged = [...this.acknowledged, row];
    if (owner === this.model.pod) this.changes = [...this.changes, row];
  }

  private checkInvariants(): void {
    const [owner, second] = this.model.listRunning();
    this.require(second === undefined, "two front-ends run");
    if (owner === undefined) return;
    if (owner instanceof ModelServer) {
      if (this.mayDiscard) {
        this.acknowledged = this.acknowledged.filter((row) => !this.changes.includes(row));
      }
      this.changes = [];
    }
    const [rows, files] = [new Set(owner.database?.rows), new Set(owner.files)];
    this.require(
      this.acknowledged.every((row) => rows.has(row)),
      "a write was lost",
    );
    this.require(
      this.acknowledged.every((row) => files.has(row)),
      "a file was lost",
    );
  }

  private require(condition: boolean, violation: string): void {
    if (condition || this.violations.has(violation)) return;
    this.violations.add(violation);
    this.trace.push(`  VIOLATION: ${violation}`);
  }
}
