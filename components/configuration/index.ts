// Changes to OpenNebula's configuration files, and the Secrets and ConfigMap that deliver them.
export { createPatch } from "./patch";
export { hasReservedKeys } from "./reservedKeys";
export * from "./volumes";
export * from "./settings";
