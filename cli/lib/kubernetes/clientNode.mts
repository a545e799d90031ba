// Parts of the Kubernetes client that the commands use. The npm package has them as one small file, without the
// client's other 50 MB.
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
