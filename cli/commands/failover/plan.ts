import { formatReasons, formatTable } from "../../lib/siteRestore/format";
import { toSingleLine } from "../../lib/terminal/output";
import { formatCount } from "../../lib/util/format";
import { getObjects, getString, type JsonObject } from "../../lib/util/json";

/** What a planned failover does with a VM. See docker/caretaker/failover. */
export interface FailoverVm {
  readonly id: number;
  readonly name: string;
  readonly priority: number;
  readonly state: string;
  /** True if the second site will start the VM. */
  readonly running: boolean;
  /** True if the VM has opted out of nightly backups. A planned failover still backs it up. */
  readonly optedOut: boolean;
  /** True if only an increment follows the shutdown. */
  readonly incremental: boolean;
  /** "move", "none" if the VM already has its last backup, "exclude" or "blocked". */
  readonly action: string;
  readonly reason: string | null;
}

/** Something that the second site won't have. */
export interface Leftover {
  /** The name for `--accept`. */
  readonly name: string;
  readonly text: string;
  /** True if it has data, and the operator hasn't accepted that it stays. */
  readonly blocking: boolean;
}

export interface FailoverPlan {
  readonly vms: readonly FailoverVm[];
  readonly leftBehind: readonly Leftover[];
}

export function parsePlan(plan: JsonObject): FailoverPlan {
  const leftBehind = getObjects(plan, "leftBehind").map((each) => ({
    name: getString(each, "name") ?? "",
    text: getString(each, "text") ?? "",
    blocking: each["blocking"] === true,
  }));
  return { vms: parseVms(plan), leftBehind };
}

export function isBlocked({ vms, leftBehind }: FailoverPlan): boolean {
  return (
    vms.some(({ action }) => action === "blocked") || leftBehind.some(({ blocking }) => blocking)
  );
}

function parseVms(plan: JsonObject): FailoverVm[] {
  return getObjects(plan, "vms").map((vm) => ({
    id: Number(vm["id"]),
    name: getString(vm, "name") ?? "",
    priority: Number(vm["priority"]),
    state: getString(vm, "state") ?? "",
    running: vm["running"] === true,
    optedOut: vm["optedOut"] === true,
    incremental: vm["incremental"] === true,
    action: getString(vm, "action") ?? "",
    reason: getString(vm, "reason") ?? null,
  }));
}

export function isMoving({ action }: FailoverVm): boolean {
  return action === "move" || action === "none";
}

function describeSteps({ action, state, incremental }: FailoverVm): string {
  if (action === "none") return "already backed up";
  if (state === "poweroff") return "back up";
  if (state === "active") {
    return incremental ? "copy, shut down, copy the changes" : "shut down, copy all disks";
  }
  return ["suspended", "stopped"].includes(state)
    ? "resume, shut down, back up"
    : "deploy, back up";
}

function formatLeftovers(title: string, leftovers: readonly Leftover[]): string[] {
  const lines = leftovers.map(({ name, text }) => `  ${toSingleLine(`${name}: ${text}`)}`);
  return lines.length === 0 ? [] : ["", `${title}:`, ...lines];
}

export function formatPlan(plan: FailoverPlan, site: string): string {
  const { vms, leftBehind } = plan;
  const unaccepted = leftBehind.filter(({ blocking }) => blocking);
  const moving = vms.filter(isMoving);
  const rows = moving.map((vm) => [
    vm.priority,
    vm.id,
    vm.name,
    vm.state,
    vm.running ? "starts" : "stays off",
    describeSteps(vm),
  ]);
  const blocked = vms.filter(({ action }) => action === "blocked");
  const lines = [
    ...formatTable([["PRIORITY", "ID", "NAME", "STATE", "AT THE SECOND SITE", "STEPS"], ...rows]),
    ...formatReasons(
      "Moved anyway",
      moving
        .filter(({ optedOut }) => optedOut)
        .map((vm) => ({ ...vm, reason: "it has opted out of backups" })),
    ),
    ...formatReasons(
      "Not moved",
      vms.filter(({ action }) => action === "exclude"),
    ),
    ...formatLeftovers(
      "Stays behind",
      leftBehind.filter(({ blocking }) => !blocking),
    ),
    ...formatLeftovers("Data that would stay behind", unaccepted),
    ...formatReasons("Blocked", blocked),
    "",
    ...(unaccepted.length > 0
      ? [
          "Let this data stay behind with --accept NAME, or with --accept image:all or snapshots:all.",
        ]
      : []),
    ...(blocked.length > 0 ? ["Fix the blocked VMs, or leave each behind with --exclude ID."] : []),
    ...(isBlocked(plan)
      ? []
      : [
          `To move from ${site}: ${formatCount(moving.length, "VM")}. They stay off and locked at this site.`,
        ]),
  ];
  return `${lines.join("\n")}\n`;
}
