import { readFileSync } from "node:fs";
import * as v from "valibot";
import { tryParseJson } from "./json";
import { matchShape, maybeString } from "./shape";

const identityShape = v.object({ name: maybeString, version: maybeString });

/** Reads the name and version from a package.json. Returns undefined if the file is malformed. */
export function readPackageIdentity(file: string) {
  return matchShape(identityShape, tryParseJson(readFileSync(file, "utf8")));
}
