import { checkDatabaseChange } from "../../../../components/updateGuards/databaseChange";
import { unknownUntilUpdate } from "../../../support/settle";
import { itSays } from "../../../support/updateSteps";

const sqlite = {};
const external = { database: { host: "db.example.net", existingSecret: "login" } };
const bundled = { database: { bundled: {} } };
const moved = { database: { ...bundled.database, migrateFrom: "sqlite" } };

itSays("another database", checkDatabaseChange, {
  'are in SQLite; bring them along with `migrateFrom: "sqlite"`, or begin anew': [
    [sqlite, external],
    [sqlite, bundled],
  ],
  // Members copy each other's databases.
  "of them need the same kind at any time; change it in an update of its own, with `replicas: 1`": [
    [{ replicas: 3 }, { replicas: 3, ...moved }],
    [sqlite, { replicas: 3, ...moved }],
    [{ replicas: 3 }, moved],
    [{ replicas: 5, ...external }, { replicas: 5 }],
  ],
  "database: is left out, and what is in": [[external, sqlite]],
  "database.bundled takes the place of": [[external, bundled]],
  "": [
    [external, { database: { ...external.database, port: unknownUntilUpdate() } }],
    [sqlite, moved],
    [sqlite, { database: { ...external.database, migrateFrom: "sqlite" } }],
    // Nobody knows what is in another volume or a backup, and a deployment that failed has nothing.
    [sqlite, { ...bundled, namespace: "two" }],
    [sqlite, { ...bundled, restore: { snapshot: "latest" } }],
    [sqlite, bundled, {}],
    [moved, { replicas: 3, ...moved }],
    [sqlite, { version: "7.4" }],
    [bundled, { database: { bundled: { size: "20Gi" } } }],
    [moved, bundled],
  ],
});
