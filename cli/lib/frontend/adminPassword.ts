import { credentialsMount } from "../../../components/configuration";
import { commandName } from "../args/parse";
import { type Api, ApiError } from "../kubernetes/client";
import { namespaceOf } from "../kubernetes/objectMeta";
import { errorText } from "../util/errors";
import { type JsonObject, objectsAt, textAt } from "../util/json";

/** oneadmin's password, from the Secret that a front-end's pods use. */
export async function passwordOf(api: Api, statefulSet: JsonObject): Promise<string> {
  const namespace = namespaceOf(statefulSet) ?? "default";
  const volumes = objectsAt(statefulSet, "spec", "template", "spec", "volumes");
  const used = volumes.find((one) => one["name"] === credentialsMount.name);
  const name = textAt(used, "secret", "secretName") ?? "";
  const address = { apiVersion: "v1", kind: "Secret", name, namespace };
  const secret = await api.find(address).catch((error: unknown) => {
    if (!(error instanceof ApiError) || error.code !== 403) throw error;
    throw new Error(
      `oneadmin's password is in the Secret ${name} of namespace ${namespace}, which you may not read (${errorText(error)}); ` +
        "ask somebody who may, or have the right given to you.",
      { cause: error },
    );
  });
  const password = textAt(secret, "data", "oneadmin-password");
  if (password !== undefined) return Buffer.from(password, "base64").toString();
  throw new Error(
    `oneadmin's password was in the Secret ${name} of namespace ${namespace}, which is gone; ${commandName} up --refresh makes it again.`,
  );
}
