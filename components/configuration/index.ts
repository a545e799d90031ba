// Changes to OpenNebula's configuration files, and the Secrets and ConfigMap that deliver them.
export * from "./configuration";
export { isWithin } from "./key";
export { checkLogLevels } from "./logLevels";
export {
  declaredDrivers,
  refuseSecondSource,
  type ResolvedSetting,
  resolveSettingList,
  type Setting,
  SettingAction,
  unknownSettings,
} from "./settings";
