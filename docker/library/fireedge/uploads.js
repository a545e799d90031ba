"use strict";

// Replaces FireEdge's upload route, which has one fixed directory, and keeps the file of a canceled upload open.
const { randomBytes } = require("node:crypto");
const { createWriteStream } = require("node:fs");
const { rm } = require("node:fs/promises");
const { join } = require("node:path");
const { patchModule } = require("./modules");
const { Refusal } = require("./oned");
const { reserveSpace } = require("./upload_space");

let multer;
/** Sunstone's `tmpdir` as `dest`, and its `max_upload_file_size` as `limits.fileSize`. */
let settings = {};

/** Records FireEdge's upload settings. FireEdge would exit if it couldn't create its `tmpdir`. */
function interceptUploadSettings() {
  patchModule("multer", (original) => {
    multer = original;
    return (options) => {
      settings = options;
      return multer({ limits: { files: 0 } });
    };
  });
}

async function discardFile(file) {
  if (!file.closed) await new Promise((resolve) => file.destroy().once("close", resolve));
  await rm(file.path, { force: true });
}

/** Writes the files of a request, and returns their paths. Leaves none after a failure. */
async function writeFiles(request, response, directory, count) {
  const files = [];
  let hasFailed = false;
  try {
    await new Promise((resolve, reject) => {
      const cancel = () => reject(new Refusal(400, "The upload was canceled."));
      if (response.closed) cancel();
      response.once("close", cancel);
      const storage = {
        _handleFile(_request, { stream }, done) {
          if (hasFailed) return;
          const file = createWriteStream(join(directory, randomBytes(16).toString("hex")));
          files.push(file);
          stream.pipe(file).on("error", reject).on("close", done);
          stream.on("data", ({ length }) => {
            const refusal = count(length);
            if (refusal) reject(refusal);
          });
        },
        _removeFile: (_request, _file, done) => done(),
      };
      multer({ limits: settings.limits, storage }).array("files")(request, response, (error) => {
        if (!error && files.length > 0) resolve();
        else reject(new Refusal(400, `The upload failed: ${error?.message ?? "it has no file"}.`));
      });
    });
    return files.map(({ path }) => path);
  } catch (error) {
    hasFailed = true;
    // A browser reads the response only after it has sent the whole request.
    request.unpipe().resume();
    await Promise.all(files.map(discardFile));
    throw error;
  }
}

function receiveUpload(request, _caller, response) {
  const header = request.headers["content-length"];
  const length = header === undefined ? undefined : Number(header);
  return reserveSpace(
    { tmpdir: settings.dest, length, maxLength: settings.limits?.fileSize },
    (directory, count) => writeFiles(request, response, directory, count),
  );
}

module.exports = { interceptUploadSettings, receiveUpload };
