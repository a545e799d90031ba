import type { PlainPod } from "../pulumi/frontEndPod";
import type { Manifest } from "../pulumi/renderedManifests";

/** Patches a front-end's StatefulSet to simulate hypervisors and storage, as `demo` does. */
export function withSimulatedDrivers(manifest: Manifest): Manifest {
  if (manifest.kind !== "StatefulSet") return manifest;
  const copy = structuredClone(manifest);
  const { template } = copy["spec"] as { template: { spec: PlainPod } };
  const prepare = template.spec.initContainers?.find(({ name }) => name === "prepare");
  prepare?.env?.push({ name: "OPENNEBULA_SIMULATION", value: "yes" });
  // Simulated hypervisors listen in the pod on ports from 1 upward.
  const sysctls = [{ name: "net.ipv4.ip_unprivileged_port_start", value: "1" }];
  template.spec.securityContext = { ...template.spec.securityContext, sysctls };
  return copy;
}
