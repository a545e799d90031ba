import { textAt } from "../util/json";
import type { Api } from "./client";

/** A number that no other cluster has. */
export async function numberOf(api: Pick<Api, "find">): Promise<string> {
  const found = await api.find({ apiVersion: "v1", kind: "Namespace", name: "kube-system" });
  const number = textAt(found, "metadata", "uid");
  if (number === undefined) throw new Error("This user may not read the namespace kube-system.");
  return number;
}
