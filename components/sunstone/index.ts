// Exposes Sunstone at a public URL through an Ingress or a Gateway.
export * from "./publicUrl";
export { buildRoutingPart, createSunstoneRouting } from "./routing";
