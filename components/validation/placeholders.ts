import * as pulumi from "@pulumi/pulumi";
import { type OfflineContext, offlineContextKey, placeholderPrefix } from "../util";

/** Returns the context of an offline evaluation, or undefined in a preview or an update. */
export function getOfflineContext(): OfflineContext | undefined {
  const [namespace, name] = offlineContextKey;
  return new pulumi.Config(namespace).getObject<OfflineContext>(name);
}

/** Returns true for a string that contains a value which an offline evaluation doesn't know, and so can't validate. */
export function isPlaceholder(value: unknown): boolean {
  const isMarked = typeof value === "string" && value.includes(placeholderPrefix);
  return isMarked && getOfflineContext() !== undefined;
}
