import type { JsonObject } from "../../../cli/lib/util/json";
import type { ModelDatabase, ModelServer } from "./server";

/** A front-end's StatefulSet, pod and volume in memory, with the behavior of docker/library/migration. */
export class ModelPod {
  /** The migration that the StatefulSet restores. Undefined if it isn't deployed. */
  id: string | undefined;
  hold: string | undefined;
  phase: "absent" | "waiting" | "failed" | "held" | "starting" | "running" = "absent";
  database: ModelDatabase | undefined;
  files: readonly string[] = [];
  /** The latest backup of each migration in the staging pod, if its source had stopped. */
  readonly backups = new Map<string | undefined, ModelDatabase | undefined>();
  /** Whether the database server rejects the source's data. */
  isBroken = false;
  private restored: string | undefined;
  private isHandedBack = false;
  private hasRun = false;
  private receiver: JsonObject | null = null;

  get hasRestored(): boolean {
    return this.id !== undefined && this.restored === this.id;
  }

  /** Runs the init containers. */
  restart(): void {
    if (this.id === undefined) return;
    if (!this.hasRestored) {
      const backup = this.backups.get(this.id);
      this.phase = this.database && !this.isHandedBack ? "failed" : "waiting";
      if (this.phase === "failed" || backup === undefined) return;
      [this.database, this.restored, this.isHandedBack] = [backup, this.id, false];
    }
    this.isHandedBack ||= this.hold !== undefined;
    this.phase = this.isHandedBack ? "held" : "starting";
  }

  startOned(): void {
    if (this.phase === "starting" && !this.isBroken) [this.phase, this.hasRun] = ["running", true];
  }

  /** `server` is the other end of a copy. */
  run(args: readonly string[], input: JsonObject, server: ModelServer): JsonObject {
    const [action] = args;
    if (action === "trial" && this.isBroken) throw new Error("oned exits");
    if (action === "compare") {
      return { datastores: ["1"], problems: server.isMounted ? [] : ["unmounted"] };
    }
    if (action === "pull") {
      this.files = [
        ...new Set([...(args.includes("prune") ? [] : this.files), ...server.visibleFiles]),
      ];
    }
    if (action === "push") server.files = [...new Set([...server.files, ...this.files])];
    if (action === "seal") this.receiver = null;
    if (action === "assign") this.receiver = input;
    if (action === "proceed") this.restart();
    const { isHandedBack, receiver, hasRun, database } = this;
    return {
      datastores: ["1"],
      cloud: database?.cloud ?? null,
      isHandedBack,
      receiver,
      isUnused: !hasRun,
    };
  }
}
