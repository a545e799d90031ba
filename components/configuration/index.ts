// Changes to OpenNebula's configuration files, and the Secrets and ConfigMap that deliver them.
export * from "./secretsAndConfigMap";
export { checkLogLevels } from "./logLevels";
export {
  findDeclaredDrivers,
  rejectConflictingSettings,
  type ResolvedSetting,
  resolveSettingList,
  type Setting,
  SettingAction,
  warnAboutUnknownSettings,
} from "./onecfgPatchSettings";
