import { readFileSync } from "node:fs";
import { join } from "node:path";
import { load } from "js-yaml";
import * as v from "valibot";
import { packageRoot } from "../../components/util";
import { formatCode, formatLink, renderTable } from "./markdown";

/** The title of each way to change OpenNebula, by the field `by`. */
const mechanisms = {
  module: "Modules in the drivers",
  patch: "Driver patches",
  file: "Files added to the drivers",
  library: "Libraries preloaded into oned",
  preload: "Scripts loaded before a program",
  proxy: "Proxies",
  setting: "Changed defaults",
  routine: "Replaced routines",
  sql: "Direct writes to the database",
};

const changeSchema = v.strictObject({
  name: v.string(),
  kind: v.picklist(["guard", "data safety", "fix", "speed"]),
  by: v.picklist(Object.keys(mechanisms)),
  reason: v.string(),
  ...v.entriesFromList(["code", "replaces", "releases", "upstream"], v.optional(v.string())),
  ...v.entriesFromList(["targets", "needs"], v.optional(v.array(v.string()))),
  proof: v.optional(v.string()),
});
type Change = v.InferOutput<typeof changeSchema>;

const heading = "## All changes\n";

function readText(path: string): string {
  return readFileSync(join(packageRoot(), path), "utf8");
}

/** Reads the image's list of changes to OpenNebula. Throws if an entry is invalid. */
export function readChanges(): Change[] {
  return v.parse(v.array(changeSchema), load(readText("docker/library/changes/list.yaml")));
}

function renderRow({ name, kind, releases, reason, upstream }: Change): string[] {
  const report = upstream === undefined ? "" : ` (${formatLink("upstream", upstream)})`;
  return [formatCode(name), kind, releases ?? "", reason + report];
}

/** Returns the page about our changes to OpenNebula, with its last section generated from the list. */
export function renderChangeReference(): string {
  const [introduction = ""] = readText("docs/reference/opennebula-changes.md").split(heading);
  const changes = readChanges();
  const sections = Object.entries(mechanisms).flatMap(([mechanism, title]) => [
    `### ${title}`,
    "",
    ...renderTable(
      ["Change", "Kind", "Releases", "Without it"],
      changes.filter(({ by }) => by === mechanism).map(renderRow),
    ),
    "",
  ]);
  return [
    introduction + heading,
    "<!-- `npm run docs` generates this section from docker/library/changes/list.yaml. -->",
    "<!-- prettier-ignore-start -->",
    "",
    ...sections,
    "<!-- prettier-ignore-end -->\n",
  ].join("\n");
}
