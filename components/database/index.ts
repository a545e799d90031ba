// The front-end's database: an external server, a bundled MariaDB server, or SQLite on the data volume.
export {
  type BundledDatabase,
  defaultMariadbImage,
  type Database,
  type DatabaseSettings,
  getExternalDatabase,
  resolveDatabase,
} from "./settings";
export { buildDatabaseInitSql } from "./bundledCredentials";
export { createDatabaseCheck, type DatabaseAccess } from "./connectionEnvAndCheckJob";
export { reportMigration } from "./detectFinishedSqliteMigration";
export { createDatabase } from "./bundledServer";
