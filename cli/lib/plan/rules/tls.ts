import { portTable } from "../../../../components/daemons";
import { formatList } from "../../util/format";
import { isObject } from "../../util/json";
import { getPlainString } from "../../util/serialized";
import type { PlanStep } from "../compare/step";
import { getFieldChanges, type FrontEndChange, getObjectName } from "../frontEnd";
import { type PlanRule, type PlanItem, type PlanItems, createItem } from "../item";
import { explainChange, causesDowntime } from "./inputs";

export const tlsRule: PlanRule = (change) => {
  const services = change.steps.filter(({ kind }) => kind === "Service");
  return [...services.flatMap(describeProtocol), describeCertificate(change)];
};

/** Returns true if a Service's target port terminates TLS. */
function isTlsPort(target: unknown): boolean {
  return portTable.some(({ number, secures }) => secures !== undefined && target === number);
}

function describeProtocol(service: PlanStep): PlanItems {
  // OneGate's port accepts both protocols.
  const changed = getFieldChanges(service, "spec.ports").filter(
    ({ path, before, after }) =>
      path.endsWith(".targetPort") &&
      !path.includes("[onegate]") &&
      isTlsPort(before) !== isTlsPort(after),
  );
  return [true, false].map((hasTls) => {
    const ports = changed
      .filter(({ after }) => isTlsPort(after) === hasTls)
      .map(({ path }) => /\[([^\]]+)\]/.exec(path)?.[1] ?? "");
    const effect = hasTls
      ? "must now use TLS, and unencrypted connections are rejected"
      : "now connect without TLS and send passwords unencrypted";
    const text = `Clients of Service ${getObjectName(service)} ${effect} (${formatList(ports)}).`;
    const restartNote = hasTls ? "clients must use TLS" : `clients ${effect}`;
    const item = createItem("ClientTlsChanged", text, [service], true);
    return ports.length > 0 && { ...item, restartNote };
  });
}

function describeCertificate(change: FrontEndChange): PlanItem | undefined {
  const { steps } = change;
  const kinds = ["SelfSignedCert", "CertRequest", "LocallySignedCert", "Certificate"];
  const related = [
    ...steps.filter((step) => step.kind === "Secret" && isTlsKey(change, step)),
    ...steps.filter(({ kind }) => kinds.includes(kind)),
  ];
  if (related.length === 0) return undefined;
  // The CA is either a cert-manager issuer or the component's self-signed CA.
  const created = related.filter(({ operation }) => operation === "create");
  const isIssued = created.some(({ kind }) => kind === "Certificate");
  const caOperation = related.find(({ kind }) => kind === "SelfSignedCert")?.operation;
  const hasNewCa = caOperation === "replace" || (isIssued && caOperation === "delete");
  const { summary, action, isRenewal } = classifyCertificateChange(related, caOperation, hasNewCa);
  const lost = listLostNames(related);
  const loss =
    lost.length === 0 ? [] : [`the TLS certificate no longer covers ${formatList(lost)}`];
  const details = [...(action === undefined ? [] : [action]), ...loss];
  if (isRenewal && !causesDowntime(change)) details.push("open connections are unaffected");
  const text = explainChange(change, summary, details, "tls");
  const keys = steps.filter((step) => step.kind === "PrivateKey" && isTlsKey(change, step));
  const item = createItem("CertificateChanged", text, [...related, ...keys], hasNewCa);
  return { ...item, restartNote: action ?? loss[0] ?? summary };
}

/** Lists the names and addresses that only the previous certificate has. Lists none while a new one is unknown. */
function listLostNames(steps: readonly PlanStep[]): string[] {
  const [before = [], after = []] = (["before", "after"] as const).map((side) =>
    steps.flatMap((step) => {
      const inputs = step[side]?.inputs ?? {};
      const request = isObject(inputs["spec"]) ? inputs["spec"] : inputs;
      return [request["dnsNames"] ?? [], request["ipAddresses"] ?? []].flat().map(getPlainString);
    }),
  );
  if (after.length === 0 || after.includes(undefined)) return [];
  return before.filter((name) => name !== undefined).filter((name) => !after.includes(name));
}

/** Returns true if a key or a Secret belongs to the TLS certificate or its CA. */
export function isTlsKey({ name }: FrontEndChange, step: PlanStep): boolean {
  return [`${name}-tls`, `${name}-tls-ca`].includes(step.name);
}

/** Returns what happens to the certificate, and the action that clients must take. */
function classifyCertificateChange(
  steps: readonly PlanStep[],
  caOperation: PlanStep["operation"] | undefined,
  hasNewCa: boolean,
): { summary: string; action?: string; isRenewal?: true } {
  if (hasNewCa) {
    const action = "clients reject the certificate until they trust the new CA";
    return { summary: "a different CA signs the TLS certificate", action };
  }
  if (caOperation === "create") {
    const action = "clients must trust the `caCertificate` output";
    return { summary: "the front-end gets a TLS certificate from a self-signed CA", action };
  }
  if (steps.every(({ operation }) => operation === "create")) {
    const action = "clients must trust the issuer's CA";
    return { summary: "the front-end gets a TLS certificate from the issuer", action };
  }
  if (steps.at(-1)?.operation !== "delete") {
    return { summary: "the TLS certificate is renewed", isRenewal: true };
  }
  return { summary: `the TLS certificate ${caOperation ? "and its CA are" : "is"} deleted` };
}
