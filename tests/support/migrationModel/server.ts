import type { JsonObject } from "../../../cli/lib/util/json";

/** The inventory of a source without a blocking finding. */
export const inventory = {
  version: "7.4.0",
  driversVersion: "7.4.0",
  login: { isValid: true, hasKey: true },
};

/** A database with its key. Each write is a row, and a file of the same name. */
export interface ModelDatabase {
  readonly cloud: string;
  readonly rows: readonly string[];
}

/** The actions of docker/caretaker/migration, on a server in memory. */
export class ModelServer {
  files: readonly string[] = [];
  isRunning = true;
  isMounted = true;
  isReachable = true;
  /** The fence and its notes. */
  record: Record<string, string> = {};
  private loaded: string | null = null;
  private readonly former = new Map<string, ModelDatabase>();

  constructor(
    readonly name: string,
    public database: ModelDatabase,
    /** Throws if the command is killed at this point. */
    private readonly step: () => void,
  ) {}

  get visibleFiles(): readonly string[] {
    return this.isMounted ? this.files : [];
  }

  /** Starts oned unless it is fenced, as the Helm chart does. */
  reboot(): void {
    this.isRunning = this.record["fence"] === undefined;
  }

  /** `exported` is the pod's database. */
  run(
    [action, first = "", second = ""]: readonly string[],
    exported: ModelDatabase | undefined,
  ): JsonObject {
    if (!this.isReachable) throw new Error("no route to host");
    if (action === "stop") {
      this.record["fence"] ??= first;
      this.step();
      this.isRunning = false;
    } else if (action === "start") {
      if ((this.record["fence"] ?? first) !== first) throw new Error("another fence");
      this.record = {};
      this.step();
      this.isRunning = true;
    } else if (action === "note") this.note(first, second);
    else if (action === "receive") {
      if (!this.former.has(first)) this.former.set(first, this.database);
      this.load(first, exported);
      this.loaded = first;
    } else if (action === "revert") {
      this.loaded = null;
      this.load(first, this.former.get(first));
      this.former.delete(first);
      this.note("load", "");
    }
    return this.describe(action);
  }

  private describe(action: string | undefined): JsonObject {
    const { name, record, isRunning, loaded, visibleFiles } = this;
    const { cloud, rows } = this.database;
    if (action === "inspect") return inventory;
    if (action === "files") {
      return { 1: { files: Object.fromEntries(visibleFiles.map((file) => [file, []])) } };
    }
    if (action === "datastores") {
      return {
        ids: [1],
        missing: rows.filter((row) => !visibleFiles.includes(row)).map((path) => ({ path })),
      };
    }
    if (action !== "state") return {};
    const isEmpty = rows.length === 0 && !record["load"];
    return {
      ...record,
      version: "7.4.0",
      backend: "sqlite",
      identity: name,
      cloud,
      isRunning,
      isEmpty,
      loaded,
    };
  }

  private note(name: string, value: string): void {
    if (this.record["fence"] === undefined) throw new Error("not fenced");
    this.record[name] = value;
  }

  // Like MySQL, which drops each table before it loads the rows.
  private load(id: string, database: ModelDatabase | undefined): void {
    if (database === undefined) throw new Error("no database");
    this.note("load", id);
    this.step();
    this.database = { ...database, rows: [] };
    this.step();
    this.database = database;
    this.step();
  }
}
