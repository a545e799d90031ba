/** Maps directories of the test pod to mount paths in a container. */
export type PodMounts = Readonly<Record<string, string>>;

/** Shell script that creates the volumes as a kubelet does: owned by root, with the fsGroup as their group. */
export const createPodDirectories = `
cd /pod
mkdir addresses data remotes etc run tmp vartmp credentials hostkey settings secret-settings database database-ca hypervisors monitor-key account own-remotes repository repository-secrets tls
mkdir -p job/run job/tmp job/log
chown -R root:9869 * && chmod 2777 remotes etc run tmp vartmp job/* && chmod 2775 data repository
echo '{"monitorAddress":"","tproxy":[]}' >addresses/addresses.json
printf %s "$PASSWORD" >credentials/oneadmin-password
ssh-keygen -q -t ed25519 -N '' -C test -f credentials/key
ssh-keygen -q -t ed25519 -N '' -C test -f hostkey/ssh_host_key
mv credentials/key credentials/ssh-private-key && mv credentials/key.pub credentials/ssh-public-key
chown root:9869 credentials/* hostkey/* && chmod 0440 credentials/* hostkey/*
`;

/** Returns the mounts of an entrypoint command's container. */
export function getCommandMounts(command: string): PodMounts {
  const job = jobMounts[command];
  if (job !== undefined) return job;
  const data = createsHome(command) ? { data: "/data" } : dataMounts;
  if (command === "tls") return { tmp: "/tmp", tls: "/etc/opennebula/tls:ro" };
  return { ...data, ...commonMounts };
}

/** Returns whether a command mounts the volume roots, because it creates the home directory in them. */
export function createsHome(command: string): boolean {
  return ["prepare", "restore"].includes(command);
}

/** Returns whether a command runs in a separate Job pod. */
export function isJobCommand(command: string): boolean {
  return jobMounts[command] !== undefined;
}

const dataMounts = { "data/home": "/var/lib/one", "data/log": "/var/log/one" };

/** Mounts that all containers of the front-end's pod share. */
export const commonMounts = {
  remotes: "/var/lib/one/remotes",
  etc: "/etc/one",
  run: "/run",
  tmp: "/tmp",
  vartmp: "/var/tmp",
  credentials: "/etc/opennebula/credentials:ro",
  hostkey: "/etc/opennebula/hostkey:ro",
  addresses: "/etc/opennebula/addresses:ro",
  settings: "/etc/opennebula/settings:ro",
  "secret-settings": "/etc/opennebula/secret-settings:ro",
  database: "/etc/opennebula/database:ro",
  "database-ca": "/etc/opennebula/database-ca:ro",
  hypervisors: "/etc/opennebula/hypervisors:ro",
  "monitor-key": "/etc/opennebula/monitor-key:ro",
  "own-remotes": "/etc/opennebula/remotes:ro",
  repository: "/repository",
  "repository-secrets": "/etc/opennebula/repository:ro",
  account: "/var/run/secrets/kubernetes.io/serviceaccount:ro",
};

// Jobs run in separate pods, without the front-end's volumes.
const backupMounts = {
  "job/run": "/run",
  "job/tmp": "/tmp",
  credentials: "/etc/opennebula/credentials:ro",
  hostkey: "/etc/opennebula/hostkey:ro",
  repository: "/repository",
  "repository-secrets": "/etc/opennebula/repository:ro",
  account: "/var/run/secrets/kubernetes.io/serviceaccount:ro",
};

const jobMounts: Readonly<Record<string, PodMounts | undefined>> = {
  backup: backupMounts,
  "backup-datastores": backupMounts,
  "backup-verify": { ...backupMounts, "job/log": "/var/log/one" },
};
