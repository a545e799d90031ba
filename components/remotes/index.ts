// Custom drivers, hooks and probes in OpenNebula's remotes directory.
export { type RemotesFile, type RemotesFileSettings, resolveRemotes, unknownPlaces } from "./files";
export { createRemotes, type Remotes } from "./objects";
