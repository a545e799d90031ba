// Runs OpenNebula's commands in the front-end's pod, as oneadmin or as a user with the manual's password.
import { expect } from "chai";
import { execInPod } from "../../../support/kubernetes/kubectl";
import { eventually } from "../../../support/util/eventually";

export const library = "/usr/local/lib/opennebula-kubernetes";
export const small = "CPU=0.01 MEMORY=32";

export const run = (script: string, input?: string, container = "oned") =>
  execInPod(
    { namespace: "one", pod: "one-0", container },
    `export TMPDIR=/tmp/${container}; ${script}`,
    input,
  );
export const read = (object: string, path: string) =>
  run(`${object} -x | xmllint --xpath 'string(/*/${path})' -`);

/** Runs a script as a user, and returns its output even if it fails. */
export const runAs = (user: string, script: string, input?: string) =>
  run(
    `[ ${user} = oneadmin ] || { export ONE_AUTH=/tmp/${user}; echo ${user}:PASSWORD >$ONE_AUTH; }; { ${script}\n} 2>&1 || true`,
    input,
  );

export async function create(user: string, command: string, template: string): Promise<number> {
  const output = await runAs(user, `cat >/tmp/template; ${command} /tmp/template`, template);
  expect(output, template).to.match(/^(VM )?ID: \d+$/);
  return Number(/\d+/.exec(output)?.[0]);
}

/** Waits until a VM is in one of the states, and returns its error. */
export async function waitFor(vm: number | string, states: RegExp): Promise<string> {
  const state = `onevm show ${vm} | awk '/^(LCM_)?STATE / { printf "%s ", $3 }'`;
  let found = "";
  const isSettled = async () => states.test((found = await run(state))) || /FAIL/.test(found);
  await eventually(`VM ${vm} matches ${String(states)}`, isSettled, 180, 500);
  const error = await read(`onevm show ${vm}`, "USER_TEMPLATE/ERROR");
  expect(found, error).to.match(states);
  return error;
}

export async function waitForImages(): Promise<void> {
  const isReady = async () => !/lock|clon/.test(await run("oneimage list --no-header -l STAT"));
  await eventually("the images are stored", isReady, 120, 500);
  expect(await run("oneimage list -x | xmllint --xpath 'string(//ERROR)' -")).to.equal("");
}

export async function terminate(user: string, vm: number): Promise<void> {
  expect(await runAs(user, `onevm terminate --hard ${vm}`)).to.equal("");
  await waitFor(vm, /DONE/);
}
