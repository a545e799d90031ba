// The parts of @kubernetes/client-node that this package uses. The npm package bundles them into one small file, which
// avoids the client's other 50 MB.
export {
  ApiException,
  CoreV1Api,
  CustomObjectsApi,
  Exec,
  KubeConfig,
  KubernetesObjectApi,
  loadYaml,
  PatchStrategy,
  PortForward,
  VersionApi,
} from "@kubernetes/client-node";
export type { KubernetesObject, V1APIResource, V1Status } from "@kubernetes/client-node";
