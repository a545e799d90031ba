// Custom files in OpenNebula's remotes directory and in /etc/one.
export {
  fileRoots,
  getUnknownRemotesWarnings,
  type RemotesFile,
  type RemotesFileSettings,
  resolveFiles,
} from "./settings";
export { createFiles, type FilesPart } from "./volume";
