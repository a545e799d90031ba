/** A backup repository: the passwords that open it, and the contents of its latest backup. */
interface Repository {
  opens: Set<string>;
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
export interface Pod {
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
export class KeptData {
  readonly broken: string[] = [];
  private isGivenUp = false;
  private readonly places = new Map<string, Store>();
  /** Clouds that have been in use, and whose databases must therefore survive. */
  private readonly used = new Set<string>();

  at(name: string): Store {
    const found = this.places.get(name) ?? {};
    this.places.set(name, found);
    return found;
  }

  /** Simulates a user copying the data to another volume, unless that volume already has data. */
  copy(from: string, to: string): void {
    const { cloud, database } = this.at(from);
    const target = this.at(to);
    if (target.cloud === undefined && cloud !== undefined) {
      Object.assign(target, { cloud, database });
    }
  }

  /** Runs `remove` as a deliberate deletion, which doesn't count as data loss. */
  giveUp(remove: () => void): void {
    this.isGivenUp = true;
    remove();
    this.isGivenUp = false;
  }

  /** Deletes a volume, or a namespace with all its volumes. */
  remove(kind: string, name: string): void {
    const deleted = [...this.places].filter(([location]) =>
      kind === "Namespace" ? location.startsWith(`${name}/`) : location === name,
    );
    for (const [location, content] of deleted) {
      this.places.delete(location);
      if (this.isGivenUp) this.used.delete(content.database ?? "");
      else if (Object.keys(content).length > 0) {
        this.broken.push(`an \`up\` deletes ${location} with ${Object.keys(content).join(", ")}`);
      }
    }
  }

  /** Simulates the pod's init containers, and returns the cloud that starts. */
  start({ claims: [claim = ""], database: location, ...pod }: Pod, backup?: Repository): string {
    const [volume, server] = [this.at(claim), this.at(location)];
    if (pod.movesFromSqlite && server !== volume && server.database === undefined) {
      [server.database, volume.database] = [volume.database, undefined];
    }
    if (pod.request !== "" && volume.restored !== pod.request && backup) {
      if (server.database !== undefined && !pod.isForced) {
        throw new Error("the database already has users");
      }
      this.used.delete(server.database ?? "");
      Object.assign(volume, { restored: pod.request, cloud: backup.cloud });
      server.database = backup.cloud;
    }
    if (server.database === undefined && volume.cloud !== undefined) {
      throw new Error("the volume belongs to another database");
    }
    server.database ??= `cloud ${String(this.used.size + 1)} on ${claim}`;
    volume.cloud ??= server.database;
    if (volume.cloud !== server.database) {
      throw new Error("the volume and the database belong to different clouds");
    }
    this.used.add(volume.cloud);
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
    const location = this.at(name);
    const opens = location.repository?.opens ?? new Set([password]);
    if (!opens.has(password)) {
      if (
        ![previous, ...known].some((candidate) => candidate !== undefined && opens.has(candidate))
      ) {
        // The Job fails and asks for a password that the user has, so nothing is lost.
        if ([...opens].some((candidate) => userPasswords.has(candidate))) return;
        this.broken.push(`the backup Job has no password that opens ${name}`);
        return;
      }
      opens.add(password);
    } else if (previous === undefined) {
      opens.clear();
      opens.add(password);
    }
    location.repository = { ...saved, opens };
  }

  /**
   * Checks the invariants after an update. `known` lists the passwords that the state or the user has. Passwords in
   * `inCluster` count only for repositories on volumes, because both are lost with the cluster.
   */
  judge(known: readonly string[], inCluster: readonly string[]): void {
    const all = [...this.places];
    for (const [name, { repository }] of all) {
      const available = name.includes("/") ? [...known, ...inCluster] : known;
      if (
        repository === undefined ||
        available.some((candidate) => repository.opens.has(candidate))
      ) {
        continue;
      }
      this.broken.push(`no known password opens the backups in ${name}`);
    }
    for (const cloud of this.used) {
      if (all.some(([, { database }]) => database === cloud)) continue;
      this.broken.push(`the database of ${cloud} is lost`);
    }
  }
}
