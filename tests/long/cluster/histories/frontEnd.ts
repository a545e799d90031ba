import type { OpenNebulaArgs } from "../../../../index";
import { TestFrontEnd } from "../../../support/cluster/testFrontEnd";
import { execInPod, type ContainerRef, readJsonPath } from "../../../support/kubernetes/kubectl";
import { Cloud } from "../../histories/cloud";

/** The parts of a front-end that the fault scenarios use. */
export type SimulatedFrontEnd = Pick<
  TestFrontEnd,
  "namespace" | "name" | "address" | "password"
> & {
  readonly remove: () => Promise<void>;
};

/**
 * Deploys a front-end with simulated hosts. If OPENNEBULA_TEST_CLOUD specifies a namespace, reuses and keeps the
 * front-end of an earlier run instead.
 */
export function deploySimulatedFrontEnd(
  declared: Partial<OpenNebulaArgs>,
): Promise<SimulatedFrontEnd> {
  const namespace = process.env["OPENNEBULA_TEST_CLOUD"];
  return namespace === undefined
    ? TestFrontEnd.deploy(declared, undefined, true)
    : readFrontEnd(namespace);
}

async function readFrontEnd(namespace: string): Promise<SimulatedFrontEnd> {
  const name = "one";
  const flags = ["-n", namespace];
  const address = await readJsonPath("{..ingress[0].ip}", "service", name, ...flags);
  const credentials = "{..volumes[?(@.name=='credentials')].secret.secretName}";
  const secret = await readJsonPath(credentials, "statefulset", name, ...flags);
  const encoded = await readJsonPath("{.data.oneadmin-password}", "secret", secret, ...flags);
  const password = Buffer.from(encoded, "base64").toString();
  return { namespace, name, address, password, remove: () => Promise.resolve() };
}

/** Returns the oned container of a replica. */
export function getOnedContainer(
  { namespace, name }: SimulatedFrontEnd,
  ordinal = 0,
): ContainerRef {
  return { namespace, pod: `${name}-${ordinal}`, container: "oned" };
}

/** Returns the simulated cloud. It is accessed through pod 0, because all replicas share its volume. */
export function getSimulatedCloud(frontEnd: SimulatedFrontEnd): Cloud {
  const { address = "", password } = frontEnd;
  const directory = "/var/lib/one/datastores/.simulation";
  const run = (script: string): Promise<string> =>
    execInPod(getOnedContainer(frontEnd), `cd ${directory} && ${script}`);
  const check = (): Promise<string> => execInPod(getOnedContainer(frontEnd), "entrypoint check");
  return new Cloud({ address, password, run, check });
}
