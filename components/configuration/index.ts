// Changes to OpenNebula's configuration files, and the Secrets and ConfigMap that deliver them.
export { checkConnectionPool } from "./connectionPools";
export { getValueRule, getSyntax } from "./encoding";
export { onecfgKeyRule } from "./keyPath";
export { createPatch } from "./patch";
export { checkReservedKey, hasReservedKeys } from "./reservedKeys";
export { findCoreAuthDaemon } from "./serverAuth";
export { listEffectWarnings } from "./warnings";
export * from "./volumes";
export * from "./settings";
