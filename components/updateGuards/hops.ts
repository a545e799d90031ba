// Finds the datastores whose drivers let a host log in to other servers, which needs `forwardSshKey`.
import * as pulumi from "@pulumi/pulumi";
import { connectToNamespace, findLeaderPod, findLive, type LiveFrontEnd } from "../kubernetes";
import { getErrorMessage, getValue, GuardError } from "../util";

// The running pod may have an earlier image, so this uses only OpenNebula's own command.
const script = `
require "rexml/document"
hostname = File.read("/var/lib/one/config")[/^HOSTNAME=(.*)$/, 1]
pool = IO.popen(%w[onedatastore list -x], &:read)
abort "oned doesn't list its datastores" unless $?.success?
REXML::Document.new(pool).each_element("*/DATASTORE") do |datastore|
  read = ->(path) { datastore.text(path).to_s }
  server = read["TEMPLATE/RESTIC_SFTP_SERVER"] if read["TEMPLATE/MANAGED_BY"].empty?
  {
    "the image cache" => read["TEMPLATE/CACHE_ENABLE"].casecmp?("yes"),
    "REPLICA_HOST" => !read["TEMPLATE/REPLICA_HOST"].empty?,
    "rsync backups" => read["DS_MAD"] == "rsync",
    "another SFTP server" => ![nil, "", hostname].include?(server),
  }.each { |feature, used| puts "datastore #{read["ID"]} uses #{feature}" if used }
end`;

/** Rejects an update after which a datastore of the running front-end would stop working. */
export async function rejectHops(frontEnd: LiveFrontEnd): Promise<void> {
  const { object } = await findLive(frontEnd, "StatefulSet", frontEnd.name);
  // The update may be the repair of a front-end that is down.
  if (!getValue(object, "status", "readyReplicas")) return;
  const uses = await listHops(frontEnd).catch((error: unknown) => {
    const warning = `forwardSshKey: the datastores that need it can't be listed: ${getErrorMessage(error)}. If a VM's error names this input, set it.`;
    if (!pulumi.runtime.isDryRun()) void pulumi.log.warn(warning);
    return [];
  });
  if (uses.length === 0) return;
  throw new GuardError(
    "ForwardedKeyRequired",
    `forwardSshKey: ${uses.join(", and ")}, for which hosts log in to other servers with oneadmin's key. Stop using that, or set \`forwardSshKey: true\`, with which root on any host controls the cloud.`,
  );
}

async function listHops(frontEnd: LiveFrontEnd): Promise<string[]> {
  const live = await connectToNamespace(frontEnd);
  if (live === undefined) return [];
  const pod = await findLeaderPod(live.cluster, frontEnd.name, live.namespace);
  const command = ["ruby", "-e", script];
  const output = await live.cluster.exec({ pod, container: "oned", command, timeoutSeconds: 30 });
  return output.split("\n").filter(Boolean);
}
