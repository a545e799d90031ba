// Reports what would break if the old server or Helm release were deleted after the cutover.
import { formatShortList } from "../../lib/util/format";
import type { Inventory } from "./inventory";
import type { Report } from "./report";

/** What the packages and their daemons put into /var/lib/one, or what a migration carries over. */
const knownHome =
  /^(\.one|\.ssh|\.ssh-secret|\.migration.*|\.opennebula-kubernetes.*|backups|config|datastores|fireedge|lost\+found|one\.db.*|oneform|oneks|remotes|sunstone.*|vms)$/;
/** What shells, editors and file systems leave in a home directory. */
const homeLeftovers =
  /^\.(ansible|bash_(logout|profile)|bashrc|cache|cloud-locale-test\.skip|lesshst|nfs\w+|npm|profile|rnd|selected_editor|snapshot|sudo_as_admin_successful|vim\w*|wget-hsts|Xauthority|\w+[_-]history)$/;

/** The commands that change the objects with which the front-end itself works. */
const blockingKinds = new Map([
  ["datastore", "onedatastore update"],
  ["marketplace", "onemarket update"],
  ["hook", "onehook update"],
]);
/** Tenants can write most of these objects, and must not be able to block a cutover. */
const reportedKinds = {
  host: ["hosts", "onehost update"],
  cluster: ["clusters", "onecluster update"],
  network: ["networks", "onevnet update"],
  vn_template: ["network templates", "onevntemplate update"],
  secgroup: ["security groups", "onesecgroup update"],
  template: ["VM templates", "onetemplate update"],
  vrouter: ["virtual routers", "onevrouter update"],
  document: ["services or service templates", "oneflow-template update"],
  vm: ["VMs", "onevm updateconf"],
} as const;

/** Adds a finding for everything that stays on the source, or points to it. */
export function reportDependencies(inventory: Inventory, report: Report): void {
  reportFiles(inventory, report);
  reportServices(inventory, report);
  reportObjects(inventory, report);
  for (const { name, isSource, proxies } of inventory.hosts) {
    report.addReference(`host:${name}`, proxies, "change the proxy in oneadmin's .ssh/config");
    if (!isSource) continue;
    const text =
      "is the old front-end's server. Before you delete the server, move its VMs with `onehost flush`, and remove it from `hypervisors`.";
    report.add("changed", `reference:host:${name}`, text);
  }
}

function reportFiles({ home, outsideImages }: Inventory, report: Report): void {
  for (const name of home.filter((each) => !knownHome.test(each) && !homeLeftovers.test(each))) {
    const text =
      "isn't carried over. If the cloud needs it, mount it with `pod.volumes`. Then accept.";
    report.add("blocking", `file:/var/lib/one/${name}`, text);
  }
  if (outsideImages.length === 0) return;
  const text = `the files of images ${formatShortList(outsideImages.map(String))} are outside the datastores' directories, and aren't copied. Import them with \`oneimage create --path\`, or mount them with \`pod.volumes\` and accept.`;
  report.add("blocking", "image-files", text);
}

function reportServices({ hasCrontab, cronFiles, daemons }: Inventory, report: Report): void {
  const remedy = "Replace it with `backup`, `showback` or CronJobs, and accept.";
  if (hasCrontab) {
    report.add("blocking", "crontab", `oneadmin's crontab isn't carried over. ${remedy}`);
  }
  for (const path of cronFiles) {
    report.add(
      "blocking",
      `file:${path}`,
      `schedules an OpenNebula job that isn't carried over. ${remedy}`,
    );
  }
  if (daemons.includes("prometheus") || daemons.includes("alertmanager")) {
    const text =
      "the cutover stops the source's Prometheus and Alertmanager, and their history stays there. Set `metrics` for the cluster's Prometheus, and accept.";
    report.add("blocking", "prometheus", text);
  }
  if (daemons.includes("showback.timer")) {
    report.add(
      "changed",
      "showback",
      "the cutover stops the source's showback timer. Use `showback` instead.",
    );
  }
}

function reportObjects({ references }: Inventory, report: Report): void {
  for (const { kind, id, attributes } of references) {
    const command = blockingKinds.get(kind);
    if (command !== undefined) {
      report.addReference(`${kind}:${id}`, attributes, `run \`${command} ${id}\``);
    }
  }
  for (const [kind, [noun, command]] of Object.entries(reportedKinds)) {
    const objects = references.filter((each) => each.kind === kind);
    if (objects.length === 0) continue;
    const ids = formatShortList(objects.map(({ id }) => String(id)));
    const attributes = formatShortList([...new Set(objects.flatMap((each) => each.attributes))]);
    const text = `${noun} ${ids} point to the old front-end. Before you delete it, change these attributes with \`${command}\`: ${attributes}.`;
    report.add("changed", `reference:${kind}`, text);
  }
}
