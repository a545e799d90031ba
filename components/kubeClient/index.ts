// Resolves a kubeconfig and authenticates as the Kubernetes provider does, for the update guards and the CLI.
export type * as ClientNode from "./clientNode.mjs" with { "resolution-mode": "import" };
export { impersonate, loadKubeconfigInto } from "./kubeconfigAuthentication";
export type { Authenticator } from "./execCredential";
export * from "./resolveKubeconfigContext";
export { getProxyUrl } from "./httpProxyFromEnvironment";
export { loadClientNode, openRestClient } from "./restClient";
