import type { Enrolment, Hypervisor } from "../../../index";
import type { CommandResult } from "../../support/util/runCommand";
import type { Environment, Pod } from "./pod";

export interface EnrollmentPlan extends Enrolment {
  readonly hosts?: readonly Hypervisor[];
  readonly hostname?: string;
  /** Public keys of oneadmin that are valid in addition to the active key. */
  readonly furtherKeys?: readonly string[];
}

/** The result that the `hypervisors` command reports for a host. */
export interface HostResult {
  readonly name: string;
  readonly id: number | null;
  readonly state: string | null;
  readonly lastMonitored: string | null;
  readonly error: string | null;
}

export interface EnrollmentResult extends CommandResult {
  readonly hosts: HostResult[];
}

const defaults = { imDriver: "kvm", vmDriver: "kvm", cluster: "default" };

/** Runs the `hypervisors` command as the enrollment Job does. If `hosts` is omitted, hosts aren't managed. */
export async function runEnrollment(
  pod: Pod,
  { hosts, furtherKeys = [], ...plan }: EnrollmentPlan,
  environment: Environment = {},
): Promise<EnrollmentResult> {
  const document = {
    manage: hosts !== undefined,
    onFailure: "fail",
    timeoutSeconds: 60,
    preflight: false,
    hostname: "",
    ...plan,
    hosts: hosts?.map((host) => ({ ...defaults, ...host })) ?? [],
    furtherKeys: { ssh: furtherKeys, host: [] },
    monitor: { port: 4124 },
    onegate: { port: 5030 },
  };
  await pod.write("hypervisors/hypervisors.json", JSON.stringify(document));
  const connection = { OPENNEBULA_FRONT_END: "127.0.0.1", OPENNEBULA_WAIT_SECONDS: "60" };
  const result = await pod.run("hypervisors", { ...connection, ...environment });
  const line = /^result: (.*)$/m.exec(result.stdout)?.[1] ?? "[]";
  return { ...result, hosts: JSON.parse(line) as HostResult[] };
}
