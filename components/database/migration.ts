import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { Scope } from "../kubernetes";
import { getValue } from "../util";
import type { DatabaseSettings } from "./settings";

/** Logs that the migration from SQLite has already finished, also during a preview. */
export function reportMigration(
  { name, opts }: Scope,
  database: DatabaseSettings | undefined,
  statefulSet: k8s.apps.v1.StatefulSet,
): void {
  if (database?.migrateFrom === undefined) return;
  const live = k8s.apps.v1.StatefulSet.get(`${name}-live`, statefulSet.id, opts);
  pulumi.all([live.spec, live.status]).apply(([spec, status]) => {
    if (!isMigrationComplete(spec, status)) return;
    void pulumi.log.info(
      "database.migrateFrom: The migration from SQLite is complete, so this setting has no further effect.",
      statefulSet,
    );
  });
}

/** Returns true if the StatefulSet requests the migration and its pod is ready, which requires a finished migration. */
export function isMigrationComplete(spec: unknown, status: unknown): boolean {
  const template = JSON.stringify(getValue(spec, "template") ?? null);
  const ready = getValue(status, "readyReplicas");
  return (
    template.includes("OPENNEBULA_DB_MIGRATE_FROM") &&
    typeof ready === "number" &&
    ready > 0 &&
    getValue(status, "currentRevision") === getValue(status, "updateRevision")
  );
}
