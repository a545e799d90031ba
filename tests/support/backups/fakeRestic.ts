/** The XML of a VM with one disk and one NIC, as stored in a backup. */
export const sampleVmXml = `<VM><ID>42</ID><NAME>web</NAME><TEMPLATE><CPU>1</CPU><MEMORY>512</MEMORY>
<DISK><DISK_ID>0</DISK_ID><IMAGE_ID>7</IMAGE_ID><TYPE>FILE</TYPE><TARGET>vda</TARGET><SIZE>100</SIZE></DISK>
<NIC><NIC_ID>0</NIC_ID><NAME>NIC0</NAME><IP>10.0.0.5</IP><MAC>02:00:0a:00:00:05</MAC></NIC></TEMPLATE><USER_TEMPLATE/></VM>`;

const snapshots = JSON.stringify([
  {
    id: "5eed0000ffff",
    paths: [],
    summary: { backup_start: "2026-01-01T01:00:00Z", backup_end: "2026-01-01T01:03:00Z" },
  },
]).replaceAll('"', '\\"');

/** Builds a script that fakes restic, with these disks in each snapshot. */
export function buildFakeRestic(
  disks: readonly string[] = ["first disk"],
  vmXml = sampleVmXml,
): string {
  const directory = "/var/lib/one/datastores/0/42/backup";
  const files: Record<string, string> = {
    [`${directory}/vm.xml`]: Buffer.from(vmXml).toString("base64"),
  };
  disks.forEach((content, index) => (files[`${directory}/disk.${index}.0`] = content));
  const nodes = Object.entries(files).map(([path, { length: size }]) =>
    JSON.stringify({ type: "file", path, size }).replaceAll('"', '\\"'),
  );
  const dumps = Object.entries(files).map(
    ([path, text]) => `*" ${path} "*) printf %s "${text}" ;;`,
  );
  return `case "$* " in
*" ls "*) ${nodes.map((node) => `echo "${node}"`).join("; ")} ;;
${dumps.join("\n")}
*" snapshots "*) echo "${snapshots}" ;;
*) echo "{\\"total_size\\": 1}" ;;
esac`;
}
