// The front-end's database: an external server, a bundled MariaDB server, or SQLite on the data volume.
export {
  type BundledDatabase,
  bundledReference,
  type Database,
  type DatabaseSettings,
  externalDatabase,
  resolveDatabase,
} from "./settings";
export { startStatements } from "./login";
export { createDatabaseCheck, type DatabaseAccess } from "./connection";
export { reportMigration } from "./migration";
export { createDatabase } from "./server";
