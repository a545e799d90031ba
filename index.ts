// Public API of the package: the `OpenNebula` component, and the types and enums of its inputs and outputs.
// Generated from schema.json by `npm run docs`. Don't edit.

export { OpenNebula } from "./components/opennebula";
export type { OpenNebulaArgs } from "./components/args";
export type {
  Backup,
  BackupVerification,
  LastBackup,
  LastDatastores,
  Repository,
  RepositoryVolume,
  Restore,
  Retention,
} from "./components/backup";
export type { BackupCopy } from "./components/backupReplication";
export { type Setting, SettingAction } from "./components/configuration";
export type { Credentials, KeyRotation } from "./components/credentials";
export {
  type AdditionalRole,
  type CoreRole,
  type Endpoints,
  FailurePolicy,
  type OptionalLoggingRole,
  type OptionalRole,
  type Role,
  type Services,
} from "./components/daemons";
export type { BundledDatabase, Database } from "./components/database";
export type {
  ExtraVariable,
  ExtraVolume,
  NfsExport,
  PodExtras,
  Sidecar,
  SidecarMount,
} from "./components/extras";
export { type Federation, FederationMode } from "./components/federation";
export type {
  Enrolment,
  HostLogin,
  Hypervisor,
  HypervisorState,
  PowerControl,
  Recovery,
} from "./components/hypervisors";
export { type Image, type ImageBuild, type PackageLogin, PullPolicy } from "./components/image";
export type { InternetProxy } from "./components/internetProxy";
export { type Issuer, KeyAlgorithm } from "./components/kubernetes";
export {
  type IdentityProvider,
  type LdapDirectory,
  LdapEncryption,
  type Login,
  LoginDriver,
  type Saml,
  SamlMappingMode,
} from "./components/login";
export type { Alerts, Metrics } from "./components/metrics";
export {
  type Access,
  type AccessPeer,
  type Destination,
  type Expose,
  type ProxiedService,
  ServiceLayout,
  ServiceType,
  TrafficPolicy,
  type TransparentProxy,
} from "./components/network";
export type { ProviderConfig, ResourceNames } from "./components/outputs";
export type { RemotesFile } from "./components/remotes";
export type { Raft } from "./components/replicas";
export type { S3Bucket, SftpFolder } from "./components/repository";
export type { Showback, ShowbackCosts } from "./components/showback";
export { AccessMode, type Datastores, type Storage } from "./components/storage";
export type { SunstoneGateway, SunstoneIngress } from "./components/sunstone";
export type { SelfSigned, Tls } from "./components/tls";
export type {
  VmBackup,
  VmBackupRepository,
  VmBackupTrial,
  VmBackupVolume,
} from "./components/vmBackup";
export type { Scheduling } from "./components/workload";
