// What all pods and Jobs of a front-end share: the container, scheduling constraints and Job specs.
export * from "./job";
export { type Scheduling, buildFrontEndAffinity } from "./scheduling";
export * from "./runtime";
export * from "./resources";
