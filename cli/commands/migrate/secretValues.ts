import { createHash } from "node:crypto";
import * as v from "valibot";
import type { Restore } from "../../../components/backup";
import type { Setting } from "../../../components/configuration";
import type { RemotesFile } from "../../../components/remotes";
import type { SftpFolder } from "../../../components/repository";
import {
  asObject,
  isObject,
  type Json,
  type JsonObject,
  mapObject,
  replaceDeep,
} from "../../lib/util/json";

/** The field that marks a setting or a file as secret, and the fields that it applies to. */
const secretMarker: keyof Setting & keyof RemotesFile = "secret";
const markedFields: readonly string[] = ["value", "content"] satisfies [
  keyof Setting,
  keyof RemotesFile,
];
/** The secret fields of `restore` and of its repository. */
const credentialFields: readonly string[] = ["password", "privateKey"] satisfies [
  keyof Restore,
  keyof SftpFolder,
];

/** An encrypted value in a stack configuration file, or a handle. */
const secureShape = v.strictObject({ secure: v.pipe(v.string(), v.nonEmpty()) });

/** Replaces the secrets in inputs with handles, `{ secure: ID }`, so that the inputs can be compared and recorded. */
export class SecretValues {
  private readonly plain = new Map<string, string>();
  private readonly encrypted = new Map<string, Json>();

  /** Replaces the secret strings in inputs that come from the source. */
  hidePlain(inputs: JsonObject): JsonObject {
    const secretKeys = inputs[secretMarker] === true ? markedFields : credentialFields;
    return mapObject(inputs, (value, key) => {
      if (!secretKeys.includes(key) || typeof value !== "string" || value === "") {
        return replaceDeep(value, (part) => (isObject(part) ? this.hidePlain(part) : undefined));
      }
      const secure = `plain-${this.plain.size}`;
      this.plain.set(secure, value);
      return { secure };
    });
  }

  /** Replaces the encrypted values in a stack's inputs. A handle stays the same until the value is set again. */
  hideEncrypted(inputs: JsonObject): JsonObject {
    return replaceSecrets(inputs, (ciphertext) => {
      const secure = createHash("sha256").update(ciphertext).digest("hex");
      this.encrypted.set(secure, { secure: ciphertext });
      return { secure };
    });
  }

  /** Puts the encrypted values back, and leaves the others empty for Pulumi to set. */
  reveal(inputs: JsonObject): JsonObject {
    return replaceSecrets(inputs, (id) => this.encrypted.get(id) ?? "");
  }

  /** Returns the values that Pulumi has yet to encrypt, by property path. */
  listPlain(inputs: JsonObject): Map<string, string> {
    const values = [...listHandles(inputs)].flatMap(([path, id]) => {
      const value = this.plain.get(id);
      return value === undefined ? [] : [[path, value] as const];
    });
    return new Map(values);
  }

  /** Gives `planned` the handles that its secrets have now that Pulumi has stored `merged` as `stored`. */
  describeStored(planned: JsonObject, merged: JsonObject, stored: JsonObject): JsonObject {
    const handles = listHandles(this.hideEncrypted(stored));
    const ids = new Map([...listHandles(merged)].map(([path, id]) => [id, handles.get(path)]));
    return replaceSecrets(planned, (id) => ({ secure: ids.get(id) ?? id }));
  }
}

function replaceSecrets(
  inputs: JsonObject,
  replace: (secure: string, path: readonly string[]) => Json,
): JsonObject {
  const replaced = replaceDeep(inputs, (part, path) =>
    v.is(secureShape, part) ? replace(part.secure, path) : undefined,
  );
  return asObject(replaced);
}

function listHandles(inputs: JsonObject): Map<string, string> {
  const handles = new Map<string, string>();
  replaceSecrets(inputs, (id, path) => {
    handles.set(path.join(".").replaceAll(/\.(\d+)/g, "[$1]"), id);
    return id;
  });
  return handles;
}
