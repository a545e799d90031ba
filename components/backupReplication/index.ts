// A second copy of backups, which nobody can delete for some days.
export { exposedBackups } from "./buckets";
export { type BackupCopy, checkCopies, type CopySettings, resolveCopy } from "./settings";
export { resolvePlace, storeAt } from "./target";
export { type CopiedFrontEnd, type CopySource, createCopy, createCopyResult } from "./job";
