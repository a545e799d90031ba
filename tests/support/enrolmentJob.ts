import type { OpenNebulaArgs } from "../../index";
import { oneOf, type Deployment } from "./mocks";
import { minimal } from "./scenarios";
import { listAt, textAt, type JsonObject } from "./wire";

type Deployed = Pick<Deployment<unknown>, "resources">;

/** Arguments without hypervisors, for which the enrollment Job only has to configure the transparent proxy. */
export const proxied: OpenNebulaArgs = {
  ...minimal,
  tproxy: { enabled: true, onegateRemoteAddr: "192.0.2.9" },
};

/** Returns the environment variables of the enrollment Job. */
export function jobEnvironmentIn(deployment: Deployed): Readonly<Record<string, string>> {
  const { inputs } = oneOf(deployment, "kubernetes:batch/v1:Job", "one-hypervisors");
  const variables = listAt(inputs, "spec.template.spec.containers.0.env");
  return Object.fromEntries(
    variables.map((variable) => [textAt(variable, "name"), textAt(variable, "value")]),
  );
}

/** Returns the plan that the enrollment Job applies. */
export function planIn(deployment: Deployed): JsonObject {
  const { inputs } = oneOf(deployment, "kubernetes:core/v1:ConfigMap", "one-hypervisors");
  return JSON.parse(textAt(inputs, "data.hypervisors.json")) as JsonObject;
}
