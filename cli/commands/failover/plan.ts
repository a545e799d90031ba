import * as v from "valibot";
import { formatReasons, formatTable } from "../../lib/siteRestore/format";
import { toSingleLine } from "../../lib/terminal/output";
import { formatCount } from "../../lib/util/format";
import { flag, listOf, numeric, stringOrEmpty } from "../../lib/util/shape";

/** What a planned failover does with a VM. See docker/caretaker/failover. */
const vmShape = v.object({
  id: numeric,
  name: stringOrEmpty,
  priority: numeric,
  state: stringOrEmpty,
  /** True if the second site will start the VM. */
  running: flag,
  /** True if the VM has opted out of nightly backups. A planned failover still backs it up. */
  optedOut: flag,
  /** True if only an increment follows the shutdown. */
  incremental: flag,
  /** "move", "none" if the VM already has its last backup, "exclude" or "blocked". */
  action: stringOrEmpty,
  reason: v.nullish(v.string(), null),
});

/** Something that the second site won't have. */
const leftoverShape = v.object({
  /** The name for `--accept`. */
  name: stringOrEmpty,
  text: stringOrEmpty,
  /** True if it has data, and the operator hasn't accepted that it stays. */
  blocking: flag,
});

/** The result of `failover plan`. */
export const planShape = v.object({
  vms: listOf(vmShape),
  leftBehind: v.array(leftoverShape),
});

type FailoverVm = v.InferOutput<typeof vmShape>;
type Leftover = v.InferOutput<typeof leftoverShape>;
type FailoverPlan = v.InferOutput<typeof planShape>;

export function isBlocked({ vms, leftBehind }: FailoverPlan): boolean {
  return (
    vms.some(({ action }) => action === "blocked") || leftBehind.some(({ blocking }) => blocking)
  );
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
