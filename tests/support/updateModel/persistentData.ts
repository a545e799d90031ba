/** A backup repository: the passwords that open it, and the contents of its latest backup. */
interface Repository {
  passwords: Set<string>;
  readonly cloud: string;
  readonly key: string;
}

/** The contents of a volume, bucket or database server. */
interface Store {
  /** The cloud that the files on a data volume belong to. */
  cloud?: string;
  /** The cloud whose database is stored here. */
  database?: string;
  /** The last restore request that was applied here. */
  restored?: string;
  repository?: Repository;
}

/** The volumes, database and restore settings of a front-end's pod. */
export interface PodModel {
  readonly claims: readonly string[];
  readonly database: string;
  readonly movesFromSqlite: boolean;
  /** oneadmin's SSH key. */
  readonly key: string;
  /** The restore request that the pod starts with, or "". */
  readonly request: string;
  readonly isForced: boolean;
}

/** A model of the data that must survive every configuration change. */
export class PersistentData {
  readonly violations: string[] = [];
  private isDeletingDeliberately = false;
  private readonly stores = new Map<string, Store>();
  /** Clouds that have been in use, and whose databases must therefore survive. */
  private readonly usedClouds = new Set<string>();

  getStore(name: string): Store {
    const found = this.stores.get(name) ?? {};
    this.stores.set(name, found);
    return found;
  }

  /** Simulates a user copying the data to another volume, unless that volume already has data. */
  copy(from: string, to: string): void {
    const { cloud, database } = this.getStore(from);
    const target = this.getStore(to);
    if (target.cloud === undefined && cloud !== undefined) {
      Object.assign(target, { cloud, database });
    }
  }

  /** Runs `remove` as a deliberate deletion, which doesn't count as data loss. */
  deleteDeliberately(remove: () => void): void {
    this.isDeletingDeliberately = true;
    remove();
    this.isDeletingDeliberately = false;
  }

  /** Deletes a volume, or a namespace with all its volumes. */
  remove(kind: string, name: string): void {
    const deleted = [...this.stores].filter(([location]) =>
      kind === "Namespace" ? location.startsWith(`${name}/`) : location === name,
    );
    for (const [location, content] of deleted) {
      this.stores.delete(location);
      if (this.isDeletingDeliberately) this.usedClouds.delete(content.database ?? "");
      else if (Object.keys(content).length > 0) {
        this.violations.push(
          `an \`up\` deletes ${location} with ${Object.keys(content).join(", ")}`,
        );
      }
    }
  }

  /** Simulates the pod's init containers, and returns the cloud that starts. */
  start(
    { claims: [claim = ""], database: location, ...pod }: PodModel,
    backup?: Repository,
  ): string {
    const [volume, server] = [this.getStore(claim), this.getStore(location)];
    if (pod.movesFromSqlite && server !== volume && server.database === undefined) {
      [server.database, volume.database] = [volume.database, undefined];
    }
    if (pod.request !== "" && volume.restored !== pod.request && backup) {
      if (server.database !== undefined && !pod.isForced) {
        throw new Error("the database already has users");
      }
      this.usedClouds.delete(server.database ?? "");
      Object.assign(volume, { restored: pod.request, cloud: backup.cloud });
      server.database = backup.cloud;
    }
    if (server.database === undefined && volume.cloud !== undefined) {
      throw new Error("the volume belongs to another database");
    }
    server.database ??= `cloud ${String(this.usedClouds.size + 1)} on ${claim}`;
    volume.cloud ??= server.database;
    if (volume.cloud !== server.database) {
      throw new Error("the volume and the database belong to different clouds");
    }
    this.usedClouds.add(volume.cloud);
    return volume.cloud;
  }

  /** Simulates a backup. As in the image, adding a new password requires one that already opens the repository. */
  save(
    name: string,
    [password = "", previous]: readonly string[],
    known: readonly string[],
    userPasswords: ReadonlySet<string>,
    saved: Pick<Repository, "cloud" | "key">,
  ): void {
    const location = this.getStore(name);
    const opens = location.repository?.passwords ?? new Set([password]);
    if (!opens.has(password)) {
      if (
        ![previous, ...known].some((candidate) => candidate !== undefined && opens.has(candidate))
      ) {
        // The Job fails and asks for a password that the user has, so nothing is lost.
        if ([...opens].some((candidate) => userPasswords.has(candidate))) return;
        this.violations.push(`the backup Job has no password that opens ${name}`);
        return;
      }
      opens.add(password);
    } else if (previous === undefined) {
      opens.clear();
      opens.add(password);
    }
    location.repository = { ...saved, passwords: opens };
  }

  /**
   * Checks the invariants after an update. `known` lists the passwords that the state or the user has. Passwords in
   * `inCluster` count only for repositories on volumes, because both are lost with the cluster.
   */
  checkInvariants(known: readonly string[], inCluster: readonly string[]): void {
    const all = [...this.stores];
    for (const [name, { repository }] of all) {
      const available = name.includes("/") ? [...known, ...inCluster] : known;
      if (
        repository === undefined ||
        available.some((candidate) => repository.passwords.has(candidate))
      ) {
        continue;
      }
      this.violations.push(`no known password opens the backups in ${name}`);
    }
    for (const cloud of this.usedClouds) {
      if (all.some(([, { database }]) => database === cloud)) continue;
      this.violations.push(`the database of ${cloud} is lost`);
    }
  }
}
