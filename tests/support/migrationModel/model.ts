import { Rollback } from "../../../cli/commands/migrate/back";
import type { MigrationContext } from "../../../cli/commands/migrate/context";
import { Cutover } from "../../../cli/commands/migrate/cutover";
import { parseInventory } from "../../../cli/commands/migrate/inventory";
import { planMigration } from "../../../cli/commands/migrate/plan";
import type { Program } from "../../../cli/commands/migrate/program";
import type { MigrationRecord } from "../../../cli/commands/migrate/record";
import type { CommandResult } from "../../../cli/lib/pulumi/commandContext";
import { asObject, type JsonObject, tryParseJson } from "../../../cli/lib/util/json";
import { CodedError, getErrorMessage } from "../../../components/util";
import { ModelPod } from "./pod";
import { inventory, ModelServer } from "./server";

const statefulSet = {
  metadata: { labels: { "app.kubernetes.io/version": "7.4.0" } },
  spec: { replicas: 1 },
};
const choices = { version: "7.4.0", accepted: [], claims: {} };
const { digest } = planMigration(parseInventory(inventory), choices);

/** Runs the real cutover and rollback against a source, two new installations and a cluster in memory. */
export class MigrationModel {
  pod = new ModelPod();
  readonly source = this.createServer("old", "cloud");
  readonly servers = [this.source, this.createServer("a", "a"), this.createServer("b", "b")];
  /** The stack configuration file, and all its versions. */
  record: MigrationRecord | undefined;
  readonly history: MigrationRecord[] = [];
  /** The number of steps after which the running command is killed. */
  stepsLeft = Infinity;
  /** Called between any two steps of a command. */
  onStep = (): void => undefined;
  private peer = this.source;
  private holds = 0;

  /** Returns the front-ends that run the cloud. */
  listRunning(): (ModelServer | ModelPod)[] {
    const servers = this.servers.filter(
      ({ isRunning, database }) => isRunning && database.cloud === "cloud",
    );
    return this.pod.phase === "running" ? [...servers, this.pod] : servers;
  }

  inspect(server: ModelServer): void {
    if (server.record["fence"] !== undefined || /stopping|moved/.test(this.record?.state ?? "")) {
      return;
    }
    const id = `migration-${this.history.length}`;
    this.save({
      ...choices,
      id,
      digest,
      staging: "staging",
      source: server.name,
      servers: [],
      state: "inspected",
    });
  }

  cutOver(): Promise<CommandResult> {
    const { record } = this;
    if (record === undefined || record.state === "returned") {
      return Promise.resolve({ code: 2, text: "" });
    }
    return this.run((context) => new Cutover(context, record).run());
  }

  back(to?: string, discardsChanges = false): Promise<CommandResult> {
    return this.run((context) => new Rollback(context, to, discardsChanges).run());
  }

  private async run(
    command: (context: MigrationContext) => Promise<CommandResult>,
  ): Promise<CommandResult> {
    try {
      return await command(this.createContext());
    } catch (error) {
      if (!(error instanceof CodedError) || error.cause instanceof TypeError) throw error;
      return { code: 1, text: `${error.code}: ${error.message}` };
    }
  }

  private createServer(name: string, cloud: string): ModelServer {
    return new ModelServer(name, { cloud, rows: [] }, () => {
      this.step();
    });
  }

  private save(record: MigrationRecord): void {
    this.history.push((this.record = record));
  }

  private step(): void {
    this.onStep();
    if (this.stepsLeft-- <= 0) throw new CodedError("MigrationFailed", "killed");
  }

  private async act<T>(effect: () => T): Promise<T> {
    await Promise.resolve();
    this.step();
    return effect();
  }

  private createProgram(
    place: string,
    handle: (args: readonly string[], input: JsonObject) => JsonObject,
  ): Program {
    const run: Program["run"] = async (args, { stdin, stdout, stderr }) => {
      try {
        const input = asObject(tryParseJson(String(stdin?.read())));
        stdout.write(JSON.stringify(await this.act(() => handle(args, input))));
        return 0;
      } catch (error) {
        stderr.write(getErrorMessage(error));
        return 1;
      }
    };
    return { place, run };
  }

  private findServer(location: string): ModelServer {
    return this.servers.find(({ name }) => name === location) ?? this.source;
  }

  private createContext(): MigrationContext {
    const { record, pod } = this;
    const open = (location: string) =>
      this.createProgram(location, (args) =>
        (this.peer = this.findServer(location)).run(args, pod.database),
      );
    const succeed = () => this.act(() => undefined);
    return {
      record,
      statefulSet,
      options: { stack: "live", json: false },
      clusterName: "cluster",
      destination: this.createDestination(),
      log: () => undefined,
      confirm: succeed,
      openSource: (location) =>
        this.act(() => ({ server: open(location), openPeer: open, scale: succeed })),
      writeState: (state) =>
        this.act(() => {
          if (record) this.save({ ...record, state });
        }),
      stage: ({ place }, state) =>
        this.act(() => {
          pod.backups.set(
            record?.id,
            state === "stopped" ? this.findServer(place).database : undefined,
          );
        }),
      removeStaging: () =>
        this.act(() => {
          pod.backups.clear();
        }),
      deploy: async () => {
        await this.act(() => (pod.hold = undefined));
        await this.act(() => (pod.id = record?.id));
        pod.restart();
      },
      runCommand: () =>
        this.act(() => {
          pod.startOned();
          if (pod.phase !== "running") throw new CodedError("MigrationFailed", "`up` failed");
        }),
      runInPod: () => this.act(() => ({})),
    };
  }

  private createDestination(): MigrationContext["destination"] {
    const { pod } = this;
    const open = (...phases: readonly ModelPod["phase"][]) =>
      this.createProgram("pod", (args, input) => {
        if (!phases.includes(pod.phase)) throw new Error("the container isn't running");
        return pod.run(args, input, this.peer);
      });
    const read = () => {
      const { id, hold, phase, hasRestored } = pod;
      const program = hasRestored ? open("held", "starting", "running") : undefined;
      return id === undefined
        ? undefined
        : { statefulSet, id, hold, program, isReady: phase === "running" };
    };
    return {
      name: "one",
      namespace: "one",
      restore: open("waiting"),
      prepare: open("held"),
      read: () => this.act(read),
      isWaiting: () => this.act(() => pod.phase === "waiting"),
      waitForRestore: () =>
        this.act(() => {
          if (pod.phase === "failed") throw new CodedError("MigrationFailed", "the pod fails");
          return pod.hasRestored;
        }),
      hold: async () => {
        const id = await this.act(() => (pod.hold ??= `rollback-${this.holds++}`));
        await this.act(() => {
          pod.restart();
        });
        return { id, hasData: pod.hasRestored };
      },
    };
  }
}
