// Custom drivers, hooks and probes in OpenNebula's remotes directory.
export {
  type RemotesFile,
  type RemotesFileSettings,
  resolveRemotes,
  getUnknownRemotesWarnings,
} from "./settings";
export { createRemotes, type RemotesPart } from "./projectedVolume";
