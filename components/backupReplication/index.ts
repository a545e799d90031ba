// A second copy of backups, which nobody can delete for some days.
export { exposedBackups } from "./buckets";
export { type BackupCopy, checkCopies, type CopySettings, resolveCopy } from "./copy";
export { resolvePlace, storeAt } from "./place";
export { type CopiedFrontEnd, type CopySource, createCopy, createCopyResult } from "./job";
