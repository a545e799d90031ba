"use strict";

// Uploads share a volume with the images, and often with the database, so one must never fill it.
const { statfs } = require("node:fs/promises");
const { Refusal } = require("./oned");

/** The directory of ../storage/uploads.sh. */
const directory = process.env.UPLOADS ?? "/var/tmp/sunstone";
const marginBytes = 256 * 2 ** 20;

/** Bytes that the uploads in progress may still need. */
let reservedBytes = 0;

/** Rejects an upload unless the volume has space for it and for oned's copy. Keeps that space until the request ends. */
async function admitUpload({ headers }, response) {
  const needed = 2 * Number(headers["content-length"]);
  if (Number.isNaN(needed)) throw new Refusal(411, "An upload needs a Content-Length header.");
  const { bavail, bsize } = await statfs(directory);
  const free = Math.max(0, bavail * bsize - reservedBytes - marginBytes);
  if (needed > free) {
    throw new Refusal(
      507,
      `The front-end has space for an upload of ${Math.floor(free / 2 ** 21)} MiB. Ask an administrator to enlarge the volume for images, or create the image from a URL.`,
    );
  }
  // A request that has closed meanwhile would never release its space.
  if (response.closed) return;
  reservedBytes += needed;
  response.once("close", () => {
    reservedBytes -= needed;
  });
}

module.exports = { admitUpload };
