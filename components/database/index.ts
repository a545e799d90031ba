// The front-end's database: an external server, a bundled MariaDB server, or SQLite on the data volume.
export * from "./settings";
export { buildDatabaseInitSql } from "./bundledSecrets";
export { createDatabaseCheck, type DeployedDatabase } from "./connection";
export { reportMigration } from "./migration";
export { createDatabase } from "./bundledServer";
export { drainLock } from "./bundledPod";
