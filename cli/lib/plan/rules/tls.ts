import { portTable } from "../../../../components/daemons";
import { enumerated } from "../../util/text";
import type { Step } from "../compare/step";
import { changesBelow, type FrontEndChange, objectName } from "../frontEndChange";
import { type Rule, type Sentence, type Sentences, sentence } from "../planItem";
import { explained, isDown } from "./podRestart";

/** Sentences about TLS for clients, and its certificate. */
export const edgeRule: Rule = (change) => {
  const services = change.steps.filter(({ kind }) => kind === "Service");
  return [...services.flatMap(protocolSentences), certificateSentence(change)];
};

/** True if a Service's target port terminates TLS. Earlier releases specified the port by name. */
function isTlsPort(target: unknown): boolean {
  return portTable.some(
    ({ name, number, secures }) => secures !== undefined && (target === number || target === name),
  );
}

function protocolSentences(service: Step): Sentences {
  const changed = changesBelow(service, "spec.ports").filter(
    ({ path, before, after }) =>
      path.endsWith(".targetPort") && isTlsPort(before) !== isTlsPort(after),
  );
  return [true, false].map((hasTls) => {
    const ports = changed
      .filter(({ after }) => isTlsPort(after) === hasTls)
      .map(({ path }) => /\[([^\]]+)\]/.exec(path)?.[1] ?? "");
    const words = hasTls
      ? "have to use TLS from then on; plain connections are refused"
      : "connect without TLS from then on, and send passwords in clear";
    const text = `Clients of the Service ${objectName(service)} ${words} (${enumerated(ports)}).`;
    const clause = hasTls ? "clients have to use TLS" : `clients ${words}`;
    return ports.length > 0 && { ...sentence("address", text, [service], true), clause };
  });
}

function certificateSentence(change: FrontEndChange): Sentence | undefined {
  const { name, steps } = change;
  const about = [
    ...steps.filter((step) => step.kind === "Secret" && step.name === `${name}-tls`),
    ...steps.filter(({ kind }) =>
      /^(SelfSignedCert|CertRequest|LocallySignedCert|Certificate)$/.test(kind),
    ),
  ];
  if (about.length === 0) return undefined;
  // cert-manager's Certificate, or the component's own authority.
  const isIssued = about.some((step) => step.kind === "Certificate" && step.operation === "create");
  const authority = about.find(({ kind }) => kind === "SelfSignedCert")?.operation;
  const isNew = authority === "replace" || (isIssued && authority === "delete");
  const [text, ...details] = certificateWords(about, authority, isNew);
  // Beside a restart, no connection stays.
  const lasting = details.filter((detail) => detail !== staying);
  const whole = explained(change, text, isDown(change) ? lasting : details, "tls");
  const keys = steps.filter((step) => step.kind === "PrivateKey" && isForTls(change, step));
  const [meaning = text] = lasting;
  return {
    ...sentence("keys", whole, [...about, ...keys], isNew),
    clause: meaning.replace(/^clients have/, "they have"),
  };
}

const staying = "connections stay";

/** True if a key or a password is made for the certificate. */
export function isForTls({ name }: FrontEndChange, step: Step): boolean {
  return [`${name}-tls`, `${name}-tls-ca`].includes(step.name);
}

/** What happens to the certificate, and what clients have to do. */
function certificateWords(
  about: readonly Step[],
  authority: Step["operation"] | undefined,
  isNew: boolean,
): [string, ...string[]] {
  if (isNew) {
    return [
      "another authority signs the TLS certificate",
      "clients refuse it until they trust that authority",
    ];
  }
  if (authority === "create") {
    return [
      "the front-end gets a TLS certificate of its own authority",
      "clients have to trust the output `caCertificate`",
    ];
  }
  if (about.every(({ operation }) => operation === "create")) {
    return [
      "the front-end gets a TLS certificate from its issuer",
      "clients have to trust that issuer",
    ];
  }
  if (about.at(-1)?.operation !== "delete") {
    return ["the TLS certificate is renewed", staying];
  }
  return authority === undefined
    ? ["the TLS certificate is deleted"]
    : ["the TLS certificate and its authority are deleted"];
}
