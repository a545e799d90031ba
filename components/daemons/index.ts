// Daemons in the pod, and the ports that they listen on: one record for each daemon.
export * from "./settings";
export { defaultMonitorPort } from "./core";
export type * from "./daemon";
export * from "./interfaces";
export * from "./ports";
export { healthProbe, probesFor } from "./probes";
export * from "./resources";
export * from "./registry";
