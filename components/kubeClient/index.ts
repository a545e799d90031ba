// The Kubernetes client of the update guards and the CLI. It reads a kubeconfig and connects as client-go does.
export * from "./channels";
export * from "./context";
export { execCommand, type ExecRequest } from "./exec";
export { findContext } from "./kubeconfig";
export { getProxyUrl } from "./proxy";
export { type ApiResponse, type Destination, readResponse, RestClient } from "./restClient";
export { parseStatus } from "./status";
