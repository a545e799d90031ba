// Replication of backups to a secondary repository, where copies are immutable for a retention period.
export { exposedBackups } from "./buckets";
export { type BackupCopy, checkCopies, type CopySettings, resolveCopy } from "./settings";
export { resolvePlace, storeAt } from "./target";
export { type CopiedFrontEnd, type CopySource, createCopy, createCopyResult } from "./job";
