import { unreadSettings } from "../../../../components/util";
import { Failure } from "../../util/errors";
import { readSettingsFile } from "../../util/inputLimits";
import { isObject, type JsonObject } from "../../util/json";
import { decoded } from "../../yaml/load";

/** Keys of a stack's file beside its settings. */
const ofPulumi = /^(config|environment|secretsprovider|encryptedkey|encryptionsalt)$/;

/** Refuses a stack's file of which Pulumi would pass over a part without a word. */
export function checkStackShape(
  file: string,
  content: JsonObject,
  matters: (key: string) => boolean = () => true,
): void {
  const refuse = (text: string): never => {
    throw new Failure(`${file}: ${text}`);
  };
  const unknown = Object.keys(content).filter((key) => !ofPulumi.test(key) && matters(key));
  const outside = unknown.length === 0 ? [] : withoutAnchors(file, unknown);
  const [first] = outside;
  const misspelt = outside.find((key) => /^co?nfi?gs?(uration)?$/i.test(key));
  if (misspelt !== undefined) refuse(`nobody reads \`${misspelt}:\`; write \`config:\` instead.`);
  const { config } = content;
  if (unknown.includes("runtime")) {
    refuse("`runtime:` belongs into the project's file, Pulumi.yaml; take it out here.");
  }
  if (first !== undefined && (config === undefined || config === null)) {
    refuse(
      "the settings have no `config:` above them; write it in the first line, and indent the others.",
    );
  }
  if (first !== undefined) {
    refuse(`\`${first}:\` isn't below \`config:\`; indent it like the other settings.`);
  }
  if (Array.isArray(config)) refuse("`config:` has a list below it; leave out the hyphens there.");
  if (config !== undefined && config !== null && !isObject(config)) {
    refuse(
      "`config:` has a text below it; write a colon and a space after each name, such as `replicas: 1`.",
    );
  }
  const unread = unreadSettings(isObject(config) ? Object.keys(config) : []);
  if (unread.length > 0) refuse(unread.join("\n"));
}

/** Leaves out the parts that only have what settings refer to, such as `common: &common`. */
function withoutAnchors(file: string, keys: readonly string[]): string[] {
  const parts = decoded(readSettingsFile(file)).split(/^(?=[^\s#])/m);
  return keys.filter(
    (key) => !parts.some((part) => part.startsWith(`${key}:`) && /[\s[{,]&[\w-]+/.test(part)),
  );
}
