import type { JsonObject } from "../../../cli/lib/util/json";
import { readFixture } from "../projectFiles";

/** An object in the cluster, and its entry in Pulumi's state. */
export interface ProviderRecord {
  readonly live: JsonObject;
  readonly state: {
    readonly id: string;
    readonly inputs: JsonObject;
    readonly outputs: JsonObject;
  };
}

/**
 * What real versions of pulumi-kubernetes wrote for the front-end's Service on Kubernetes 1.32, without the component's hooks.
 * Recorded with `kubectl get --show-managed-fields` and `pulumi stack export`; only names and addresses were changed.
 */
export const providerRecords = JSON.parse(readFixture("provider-service.json")) as Readonly<
  Record<"created by 4.25" | "created by 4.32" | "updated by 4.32", ProviderRecord>
>;
