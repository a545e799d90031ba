import * as v from "valibot";
import { type HypervisorState, parseHypervisorStates } from "../../../components/hypervisors";
import { getLibraryPath } from "../../../components/util";
import type { ObjectRef, KubeApi } from "../kubernetes/client";
import type { ConfigMap } from "../kubernetes/kinds";
import { getErrorMessage } from "../util/errors";
import { parseShape } from "../util/shape";

/** A host's state in OpenNebula, including pending package updates. */
export interface HostStatus extends HypervisorState {
  /** "drain" or "patch" if the `hypervisors` command has put the host in maintenance mode. */
  readonly maintenance?: string;
  /** Number of system packages with pending updates. */
  readonly waitingPatches?: number;
  /** True if installed patches require a reboot. */
  readonly waitsForRestart?: boolean;
  /** How far the host's clock is ahead of the front-end's. Only set if its reports are dropped for that reason. */
  readonly clockOffsetSeconds?: number;
  /** True if the host's reports have stopped arriving over the network. */
  readonly isSilent?: boolean;
  /** Outcome of the last VM failover from this host. */
  readonly recovered?: string;
  /** Predicted VM failover if the host failed now. Only set if `recovery` is configured. */
  readonly forecast?: string;
}

export interface HypervisorStatus {
  readonly hosts: readonly HostStatus[];
  /** Why OpenNebula couldn't be queried. If set, `hosts` comes from the last enrollment. */
  readonly outdated: string | undefined;
}

/** The command that prints OpenNebula's hosts as JSON. Run it in the oned container. */
export const listHostsCommand = ["ruby", getLibraryPath("status/hosts.rb")];

/** Queries OpenNebula for its hosts. Falls back to the result of the last enrollment if the pod is unavailable. */
export async function readHypervisorStatus(
  api: KubeApi,
  pod: ObjectRef | undefined,
  enrollment: ConfigMap | undefined,
): Promise<HypervisorStatus> {
  let outdated = "the pod isn't ready";
  try {
    const output = pod && (await api.exec(pod, "oned", listHostsCommand));
    if (output !== undefined) return { hosts: parseHosts(output), outdated: undefined };
  } catch (error) {
    outdated = getErrorMessage(error);
  }
  const hypervisors = enrollment?.data?.["hypervisors"];
  const hosts = hypervisors ? parseHypervisorStates({ hypervisors }) : [];
  return { hosts, outdated };
}

const hostShape = v.object({
  name: v.string(),
  id: v.optional(v.number()),
  state: v.optional(v.string()),
  lastMonitored: v.optional(v.string()),
  waitingPatches: v.optional(v.number()),
  waitsForRestart: v.optional(v.boolean()),
  error: v.optional(v.string()),
  maintenance: v.optional(v.string()),
  version: v.optional(v.string()),
  recovered: v.optional(v.string()),
  forecast: v.optional(v.string()),
  clockOffsetSeconds: v.optional(v.number()),
  isSilent: v.optional(v.boolean()),
});

export function parseHosts(output: string): HostStatus[] {
  return parseShape(v.array(hostShape), output, "the list of hosts");
}
