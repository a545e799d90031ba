import type { OpenNebulaArgs } from "../../../../index";
import { FrontEnd } from "../../../support/frontEnd";
import { outputIn, type Place, read } from "../../../support/kubectl";
import { Cloud } from "../../histories/cloud";

/** The parts of a front-end that the fault scenarios use. */
export type Simulated = Pick<FrontEnd, "namespace" | "name" | "address" | "password"> & {
  readonly remove: () => Promise<void>;
};

/**
 * Deploys a front-end with simulated hosts. If OPENNEBULA_TEST_CLOUD specifies a namespace, reuses and keeps the
 * front-end of an earlier run instead.
 */
export function simulatedFrontEnd(declared: Partial<OpenNebulaArgs>): Promise<Simulated> {
  const namespace = process.env["OPENNEBULA_TEST_CLOUD"];
  return namespace === undefined
    ? FrontEnd.deploy(declared, undefined, true)
    : readFrontEnd(namespace);
}

async function readFrontEnd(namespace: string): Promise<Simulated> {
  const name = "one";
  const flags = ["-n", namespace];
  const address = await read("{..ingress[0].ip}", "service", name, ...flags);
  const credentials = "{..volumes[?(@.name=='credentials')].secret.secretName}";
  const secret = await read(credentials, "statefulset", name, ...flags);
  const encoded = await read("{.data.oneadmin-password}", "secret", secret, ...flags);
  const password = Buffer.from(encoded, "base64").toString();
  return { namespace, name, address, password, remove: () => Promise.resolve() };
}

/** Returns the oned container of a replica. */
export function onedOf({ namespace, name }: Simulated, ordinal = 0): Place {
  return { namespace, pod: `${name}-${ordinal}`, container: "oned" };
}

/** Returns the simulated cloud. It is accessed through pod 0, because all replicas share its volume. */
export function cloudOf(frontEnd: Simulated): Cloud {
  const { address = "", password } = frontEnd;
  const directory = "/var/lib/one/datastores/.simulation";
  const run = (script: string): Promise<string> =>
    outputIn(onedOf(frontEnd), `cd ${directory} && ${script}`);
  const check = (): Promise<string> => outputIn(onedOf(frontEnd), "entrypoint check");
  return new Cloud({ address, password, run, check });
}
