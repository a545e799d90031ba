import type { KubeApi } from "../kubernetes/client";
import type { Gateway, Issuer, KubeObject, StatefulSet } from "../kubernetes/kinds";
import { findStatusCondition, getName, getPodSpec } from "../kubernetes/objects";
import type { DesiredState } from "../pulumi/desiredState";
import { toSingleLine } from "../terminal/output";

/** A stack's desired state, and a client for its cluster. */
export interface PreflightContext {
  readonly api: KubeApi;
  readonly stack: DesiredState;
}

export function usesHostNetwork(statefulSet: StatefulSet): boolean {
  return getPodSpec(statefulSet).hostNetwork === true;
}

const classApis = { StorageClass: "storage.k8s.io/v1", IngressClass: "networking.k8s.io/v1" };

/** Finds the named StorageClass or IngressClass, or else the default one. `existing` lists all names. */
export async function findClass<Kind extends keyof typeof classApis>(
  api: KubeApi,
  kind: Kind,
  name?: string,
) {
  const classes = await api.list(classApis[kind], kind);
  const isDefault = (candidate: KubeObject): boolean =>
    Object.entries(candidate.metadata?.annotations ?? {}).some(
      ([key, value]) => key.endsWith("kubernetes.io/is-default-class") && value === "true",
    );
  const chosen = classes.find((candidate) =>
    name === undefined ? isDefault(candidate) : getName(candidate) === name,
  );
  return { chosen, existing: classes.map(getName).join(", ") || "none" };
}

/** Returns whether an object's condition is true, and the condition's message in parentheses. */
export function readCondition(object: Gateway | Issuer, type: string) {
  const condition = findStatusCondition(object, type);
  const message = condition?.message ? ` (${condition.message})` : "";
  return { isTrue: condition?.status === "True", message };
}

export interface PreflightFinding {
  readonly verdict: "ok" | "warning" | "fails";
  /** The result and, unless the verdict is "ok", how to fix it. */
  readonly text: string;
}

/** A finding with the subject of its check, such as "Storage". */
export interface TitledFinding extends PreflightFinding {
  readonly subject: string;
}

export const pass = (text: string): PreflightFinding => ({ verdict: "ok", text });
export const warn = (text: string): PreflightFinding => ({ verdict: "warning", text });
export const fail = (text: string): PreflightFinding => ({ verdict: "fails", text });

// Display names of preflight checks whose IDs can't be renamed, because the IDs are part of the JSON output.
const displayNames: Readonly<Record<string, string>> = { Room: "Capacity", Rights: "Permissions" };

export function addSubject(
  subject: string,
  ...results: readonly PreflightFinding[]
): TitledFinding[] {
  return results.map(({ verdict, text }) => ({ verdict, subject, text }));
}

export function formatPreflightFindings(findings: readonly TitledFinding[]): string {
  const lines = findings.map(
    ({ verdict, subject, text }) =>
      `${verdict.padEnd("warning".length)}  ${displayNames[subject] ?? subject}: ${toSingleLine(text)}\n`,
  );
  return lines.join("");
}

/** Returns 1 if any check failed, otherwise 0. */
export function getPreflightExitCode(findings: readonly PreflightFinding[]): number {
  return findings.some(({ verdict }) => verdict === "fails") ? 1 : 0;
}
