import { expect } from "chai";
import { forkRandom, sampleRandom } from "../../support/util/random";
import { type Cloud, type Vm, running } from "./cloud";

/** For each finding of `check`, the hosts on which a VM must really run to cause it. */
const misplacements: Readonly<Record<string, (host: string, other: string) => readonly string[]>> =
  {
    "not-running": () => [],
    "running-elsewhere": (_, other) => [other],
    "running-twice": (host, other) => [host, other],
  };
const unknownVmId = 4_000_000;

/** Misplaces some VMs, and asserts that `check` reports exactly those, and nothing once they are back. */
export async function expectCheckFindsMisplacedVms(
  cloud: Cloud,
  chance: () => number,
): Promise<void> {
  await cloud.expectConsistent();
  const random = forkRandom(chance);
  for (let attempt = 1; !(await tryCheck(cloud, random)); attempt += 1) {
    // OpenNebula's monitoring noticed the change first.
    expect(attempt, "attempts to run `check` before monitoring notices").to.be.lessThan(6);
    await cloud.expectConsistent();
  }
  await cloud.expectConsistent();
}

async function tryCheck(cloud: Cloud, chance: () => number): Promise<boolean> {
  const names = (await cloud.listHosts()).map(({ name }) => name);
  const kinds = Object.entries(misplacements);
  const before = (await cloud.listVms()).filter(({ state }) => state === running);
  const victims = sampleRandom(before, kinds.length, chance);
  const expected = victims.map(({ id }, index) => `${kinds[index]?.[0] ?? ""}-${id}`);
  for (const [index, { id, host }] of victims.entries()) {
    const other = names.find((name) => name !== host) ?? "";
    await cloud.placeVm(id, ...(kinds[index]?.[1](host, other) ?? []));
  }
  await cloud.placeVm(unknownVmId, names[0] ?? "");
  const findings = (await cloud.runCheck()).map(({ id }) => id);
  const after = await cloud.listVms();
  for (const { id, host } of victims) await cloud.placeVm(id, host);
  await cloud.placeVm(unknownVmId);
  const isSame = ({ id, state }: Vm): boolean =>
    after.some((machine) => machine.id === id && machine.state === state);
  if (!victims.every(isSame)) return false;
  expect(findings).to.have.members([...expected, `unknown-machine-${unknownVmId}`]);
  return true;
}
