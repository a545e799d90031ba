import { getAt, type JsonObject, getStringsAt } from "../util/jsonPath";

/** Access to the front-end's current resources. */
interface ResourceLookup {
  readonly findInputs: (kind: string, name: string) => JsonObject | undefined;
  readonly identify: (text: string) => string;
}

/** Tracks the passwords that the bundled database accepts, and the password that the front-end's pod started with. */
export class DatabaseLogins {
  private accepted: ReadonlySet<string> | undefined;
  private used: string | undefined;

  /** Records that a StatefulSet changed, so its pod restarts with the current Secrets. */
  restart(name: string, { findInputs, identify }: ResourceLookup): void {
    const listGenerated = (secret: string, field: string): string[] =>
      getStringsAt(getAt(findInputs("Secret", secret), `stringData.${field}`), "made").map(
        identify,
      );
    if (name === "one-database") {
      this.accepted = new Set(listGenerated("one-database-server", "start.sql"));
    } else [this.used] = listGenerated("one-database-login", "password");
  }

  /** True if the database server exists and rejects the front-end's password. */
  get areBroken(): boolean {
    return this.used !== undefined && this.accepted?.has(this.used) === false;
  }
}
