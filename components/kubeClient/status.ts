import { getObjects, type Json } from "../util";
import { pickStrings } from "./stringFields";

/** A Kubernetes Status object, which reports a failed request or the end of a command. */
export interface ApiStatus {
  readonly isSuccess: boolean;
  readonly message: string | undefined;
  /** Set if a command ran and failed. */
  readonly exitCode: number | undefined;
}

/** Parses a Status object. Accepts any body, because a proxy may respond in place of the API server. */
export function parseStatus(body: Json | undefined): ApiStatus {
  const { status, message } = pickStrings(body, ["status", "message"]);
  const exit = getObjects(body, "details", "causes").find(({ reason }) => reason === "ExitCode");
  return { isSuccess: status === "Success", message, exitCode: exit && Number(exit["message"]) };
}
