// Names and paths of this package, and general utilities.
export * from "./errors";
export * from "./paths";
export * from "./json";
export { isOutput } from "./outputs";
export { poll, pollUntil } from "./polling";
export { quoteLiteral, shell } from "./shell";
export * from "./versions";
export { normalizeName, findNearestName } from "./suggestions";
export { findUnknownConfigKeys } from "./configKeys";
export { type OfflineContext, offlineContextKey, placeholderPrefix } from "./offline";
export * from "./library";
