import { CodedError } from "../../../components/util";
import { textAt } from "../util/json";
import type { Api } from "./client";

/** Returns the UID of the `kube-system` namespace, which serves as the cluster ID. */
export async function numberOf(api: Pick<Api, "find">): Promise<string> {
  const namespace = await api.find({ apiVersion: "v1", kind: "Namespace", name: "kube-system" });
  const uid = textAt(namespace, "metadata", "uid");
  if (uid !== undefined) return uid;
  throw new CodedError("ClusterIdUnreadable", "The current user can't read namespace kube-system.");
}
