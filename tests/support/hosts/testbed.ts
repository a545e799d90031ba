import { join } from "node:path";
import type { SkipReason } from "../mocha/prerequisites";
import { requireInitialized } from "../mocha/requireInitialized";
import { withWorkstationPath } from "../tools/toolbox";
import { runForOutput } from "../util/runCommand";

/** Returns a skip reason if there is no test bed, which provides worker nodes and hosts outside the cluster. */
export function getTestbedSkipReason(): SkipReason {
  return process.env["TESTBED"]
    ? undefined
    : "TESTBED doesn't name a test bed. See contributing/test-bed.md";
}

/** Returns the path of the test bed's command. */
export function getTestbedCommand(): string {
  return withWorkstationPath(join(requireInitialized(process.env["TESTBED"]), "testbed"));
}

/** Runs a `host` or `node` command of the test bed. */
export function runTestbed(kind: "host" | "node", ...args: string[]): Promise<string> {
  return runForOutput(getTestbedCommand(), [kind, ...args], { seconds: 300 });
}

/** Returns the address of the Kubernetes node that runs every pod without a node selector. */
export function getFirstNodeAddress(): string {
  return requireInitialized(process.env["TESTBED_NODE_IP"]);
}

/** Returns the address at which pods and hosts reach a server that a test has started. */
export function getWorkstationAddress(): string {
  return process.env["TESTBED_WORKSTATION_IP"] ?? getFirstNodeAddress();
}
