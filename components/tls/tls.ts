import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { listeningPorts, type PortSettings, daemonNamed } from "../daemons";
import type { Runtime } from "../image";
import { type Scope, secretVolume, tmpMount } from "../kubernetes";
import { type Addresses, loopbackDaemons } from "../network";
import { daemonContainer, type PodPart } from "../pod";
import { createIssued } from "./issued";
import { certificateNames, type EncryptedSettings } from "./names";
import { createSelfSigned } from "./selfSigned";
import type { Certificate, TlsSettings } from "./settings";

/** Creates the certificate, and the container that terminates TLS for the daemons. */
export function createTls(
  scope: Scope,
  runtime: Runtime,
  settings: EncryptedSettings,
  addresses: Addresses,
): Certificate & PodPart {
  const { tls } = settings;
  if (tls === undefined) return { authority: pulumi.output("") };
  const certificate = createCertificate(scope, tls, settings, addresses);
  const { secretName = "" } = certificate;
  const loopbackOnly = loopbackDaemons(settings);
  // No `subPath`, because the kubelet wouldn't update such a mount when the certificate is renewed.
  const mount = { name: "certificate", mountPath: "/etc/opennebula/tls", readOnly: true };
  const part = { env: [buildPortMapVariable(settings)], volumeMounts: [tmpMount, mount] };
  return {
    ...certificate,
    volumes: [secretVolume("certificate", secretName)],
    containers: [daemonContainer(daemonNamed("tls"), runtime, settings, [part])],
    // Set only when needed, because adding a variable would restart every pod.
    ...(loopbackOnly.length === 0
      ? {}
      : { prepare: { env: [{ name: "OPENNEBULA_HIDDEN_ROLES", value: loopbackOnly.join(" ") }] } }),
  };
}

function createCertificate(
  scope: Scope,
  tls: TlsSettings,
  settings: EncryptedSettings,
  addresses: Addresses,
): Certificate {
  const { certificateSecret, issuer, selfSigned, timeoutSeconds } = tls;
  const authority = pulumi.output("");
  if (certificateSecret !== undefined) return { secretName: certificateSecret, authority };
  const names = certificateNames(settings, addresses);
  const secretName = `${scope.name}-tls`;
  if (issuer !== undefined) {
    const certificate = createIssued(scope, secretName, { issuer, names, timeoutSeconds });
    return { secretName, certificate, authority };
  }
  return selfSigned === undefined
    ? { authority }
    : createSelfSigned(scope, secretName, selfSigned, names);
}

/** Builds the variable that maps each TLS port to its plain port, with the protocol if the TLS proxy needs it. */
function buildPortMapVariable(settings: PortSettings): k8s.types.input.core.v1.EnvVar {
  const ports = listeningPorts(settings);
  const pairs = ports.flatMap(({ number, secures, speaks }) => {
    const plain = ports.find(({ name }) => name === secures);
    if (plain === undefined) return [];
    return [`${number}=${plain.number}${speaks === undefined ? "" : `/${speaks}`}`];
  });
  return { name: "OPENNEBULA_TLS_PORTS", value: pairs.join(" ") };
}
