"use strict";

// Selects the directory for an upload, which must neither fill the database's volume nor get the pod evicted.
const { mkdir, readFile, readdir, stat, statfs, symlink } = require("node:fs/promises");
const { join, resolve } = require("node:path");
const { Refusal } = require("./oned");

// The directories of ../storage/uploads.sh.
const volumeDirectory = process.env.UPLOADS ?? "/var/tmp/sunstone";
const nodeDirectory = process.env.NODE_UPLOADS ?? "/var/tmp/uploads";

const mebibyte = 2 ** 20;
const marginBytes = 256 * mebibyte;
/** The highest of the kubelet's default eviction thresholds for a disk's free space. */
const evictionShare = 0.15;
/** The container's writable mounts that aren't in `pod.volumes`. */
const builtInMounts = ["/", "/tmp", "/var/log/one", "/var/tmp", volumeDirectory];

/** The reservations of the uploads in progress. */
const reservations = new Set();

/** Returns a handler that rethrows any error but the one with this code. */
const tolerate = (code) => (error) => {
  if (error.code !== code) throw error;
};

async function isOnCustomVolume(directory) {
  const mounts = (await readFile("/proc/self/mounts", "utf8")).trim().split("\n");
  const { path, options } = mounts
    .map((line) => line.split(" "))
    .map((fields) => ({ path: fields[1].replaceAll("\\040", " "), options: fields[3] }))
    .filter((mount) => `${directory}/`.startsWith(join(mount.path, "/")))
    .sort((a, b) => a.path.length - b.path.length)
    .at(-1);
  return options.startsWith("rw") && !builtInMounts.includes(path);
}

/** Measures a directory in which an upload takes `copies` times its size. */
async function measureDirectory(directory, { copies = 1, keptShare = 0, limit = Infinity } = {}) {
  await mkdir(directory, { recursive: true });
  const [{ bavail, blocks, bsize }, { dev }] = [await statfs(directory), await stat(directory)];
  const free = Math.min((bavail - keptShare * blocks) * bsize, limit) - marginBytes;
  return { directory, device: dev, copies, free };
}

async function measureNodeDisk() {
  // This container's /var/tmp is oned's /var/tmp/uploads. The link gives a file the same path in both.
  await symlink(".", nodeDirectory).catch(tolerate("EEXIST"));
  const limits = ["OPENNEBULA_ONED_EPHEMERAL_MIB", "OPENNEBULA_FIREEDGE_EPHEMERAL_MIB"].map(
    (name) => Number(process.env[name]) || Infinity,
  );
  let limit = Math.min(...limits) * mebibyte;
  for (const name of await readdir(nodeDirectory)) {
    limit -= (await stat(join(nodeDirectory, name)).catch(tolerate("ENOENT")))?.size ?? 0;
  }
  return measureDirectory(nodeDirectory, { keptShare: evictionShare, limit });
}

/** Returns the size of the largest upload that fits beside those in progress. */
function computeCapacity({ device, copies, free }) {
  const reserved = [...reservations]
    .filter((reservation) => reservation.device === device)
    .reduce((sum, other) => sum + other.copies * other.size - other.received, 0);
  return Math.max(0, Math.floor((free - reserved) / copies));
}

/** Measures the directories that can take an upload, in order of preference. */
async function listCandidates(tmpdir, size) {
  // oned can't read any other `tmpdir` of this container.
  if (await isOnCustomVolume(tmpdir)) return [await measureDirectory(tmpdir)];
  // The datastore isn't known yet, so oned may copy the upload to the same volume.
  const volume = await measureDirectory(volumeDirectory, { copies: 2 });
  return computeCapacity(volume) >= size ? [volume] : [volume, await measureNodeDisk()];
}

function buildSpaceRefusal(capacity) {
  return new Refusal(
    507,
    `The front-end has space for an upload of ${Math.floor(capacity / mebibyte)} MiB. Ask an administrator to enlarge the volume for images, or create the image from a URL.`,
  );
}

/**
 * Reserves `length` bytes, or without a length as many as possible up to `maxLength`, while `write(directory, count)`
 * runs. `count(bytes)` records progress, and returns a refusal once the reservation is exceeded.
 */
async function reserveSpace({ tmpdir = volumeDirectory, length, maxLength = Infinity }, write) {
  const candidates = await listCandidates(resolve(tmpdir), length ?? maxLength);
  const largest = Math.max(...candidates.map(computeCapacity));
  const size = length ?? Math.min(largest, maxLength);
  const selected = candidates.find((candidate) => computeCapacity(candidate) >= size);
  if (selected === undefined) throw buildSpaceRefusal(largest);
  const reservation = { ...selected, size, received: 0 };
  reservations.add(reservation);
  try {
    return await write(selected.directory, (bytes) => {
      reservation.received += bytes;
      return reservation.received > size ? buildSpaceRefusal(size) : undefined;
    });
  } finally {
    reservations.delete(reservation);
  }
}

module.exports = { reserveSpace };
