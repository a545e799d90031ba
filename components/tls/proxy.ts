import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { getDaemon, getListeningPorts, type PortSettings } from "../daemons";
import {
  buildMemoryVolume,
  buildMount,
  buildSecretVolume,
  type Scope,
  tmpMount,
} from "../kubernetes";
import { type Addresses, listLoopbackDaemons } from "../network";
import { buildDaemonContainer, type PodPart, publicRunMount, servedCertificate } from "../pod";
import type { Runtime } from "../workload";
import { createCertificate } from "./certificate";
import type { TlsNetworkSettings } from "./certificateNames";
import type { Certificate } from "./settings";

/** Creates the certificate, and the container that terminates TLS for the daemons. */
export function createTls(
  scope: Scope,
  runtime: Runtime,
  settings: TlsNetworkSettings,
  addresses: Addresses,
): Certificate & PodPart {
  const { tls } = settings;
  if (tls === undefined) return { caCertificate: pulumi.output("") };
  const certificate = createCertificate(scope, tls, settings, addresses);
  const { secretName = "", caSecretName } = certificate;
  const loopbackOnly = listLoopbackDaemons(settings);
  // No `subPath`, because the kubelet wouldn't update such a mount when the certificate is renewed.
  const mount = buildMount("certificate", "tls");
  // Rendered manifests have no CA, because their users create the certificate.
  const caVolumes =
    caSecretName === undefined
      ? []
      : [
          {
            name: "tls-ca",
            secret: { secretName: caSecretName, defaultMode: 0o440, optional: true },
          },
        ];
  const part = {
    env: [buildPortMapVariable(settings), servedCertificate.variable],
    volumeMounts: [
      tmpMount,
      mount,
      publicRunMount,
      { ...servedCertificate.mount, readOnly: false },
      ...caVolumes.map(({ name }) => buildMount(name)),
    ],
  };
  return {
    ...certificate,
    volumes: [
      buildSecretVolume("certificate", secretName),
      buildMemoryVolume(servedCertificate.mount.name),
      ...caVolumes,
    ],
    containers: [buildDaemonContainer(getDaemon("tls"), runtime, settings, [part])],
    prepare: { env: [{ name: "OPENNEBULA_HIDDEN_ROLES", value: loopbackOnly.join(" ") }] },
  };
}

/** Builds the variable that maps each TLS port to its plain port, with the protocol if the TLS proxy needs it. */
function buildPortMapVariable(settings: PortSettings): k8s.types.input.core.v1.EnvVar {
  const ports = getListeningPorts(settings);
  const pairs = ports.flatMap(({ number, secures, speaks }) => {
    const plain = ports.find(({ name }) => name === secures);
    if (plain === undefined) return [];
    return [`${number}=${plain.number}${speaks === undefined ? "" : `/${speaks}`}`];
  });
  return { name: "OPENNEBULA_TLS_PORTS", value: pairs.join(" ") };
}
