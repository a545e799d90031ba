import { expect } from "chai";
import { eventually } from "../../support/util/eventually";
import { type Cloud, running } from "./cloud";

/** Triggers that keep a database as it is when oned exits at one step of starting a migration. */
export type Interruption = Readonly<Record<string, string>>;

const keepState = "ON vm_pool WHEN NEW.lcm_state <> OLD.lcm_state BEGIN SELECT RAISE(IGNORE); END";

/** SQLite triggers for each step of `one.vm.migrate` after which oned can exit. */
export const interruptions = {
  "the history record": { vm: "ON vm_pool BEGIN SELECT RAISE(ABORT, 'interrupted'); END" },
  "the VM's new host": {
    vm: keepState,
    history: "ON history BEGIN SELECT RAISE(IGNORE); END",
    host: "ON host_pool BEGIN SELECT RAISE(IGNORE); END",
  },
  "the new host's capacity": { vm: keepState },
} as const satisfies Record<string, Interruption>;

/** Has oned migrate a VM while the triggers drop its later writes. The hosts don't move the VM. */
export async function abandonMigration(
  cloud: Cloud,
  interruption: Interruption,
  id: number,
  target: string,
): Promise<void> {
  const triggers = Object.entries(interruption);
  const host = (await cloud.listHosts()).find(({ name }) => name === target);
  await cloud.setDriverResponses("migrate", "silence");
  for (const [name, text] of triggers) {
    await cloud.runSql(`CREATE TRIGGER ${name} BEFORE UPDATE ${text}`);
  }
  // The call fails if the VM can't be stored.
  await cloud.call("vm.migrate", id, host?.id ?? -1, true, false, -1, 0).catch(() => undefined);
  // Nothing shows when oned's life-cycle manager has made its dropped writes.
  await new Promise((resolve) => setTimeout(resolve, 3000));
  for (const [name] of triggers) await cloud.runSql(`DROP TRIGGER ${name}`);
  await cloud.setDriverResponses("migrate", "0");
  const query = `SELECT body FROM history WHERE vid = ${id} ORDER BY seq DESC LIMIT 1`;
  const [, record = ""] =
    /<body64><!\[CDATA\[([^\]]*)/.exec(await cloud.call("system.sqlquery", query)) ?? [];
  expect(Buffer.from(record, "base64").toString()).to.include(`<HOSTNAME>${target}<`);
}

/** Waits until oned has closed the abandoned history record, and asserts that the VM and its capacity are on `host`. */
export async function expectRunningOn(cloud: Cloud, id: number, host: string): Promise<void> {
  const query = `SELECT COUNT(*) AS records FROM history WHERE vid = ${id} AND etime = 0`;
  await eventually(`VM ${id} runs on ${host}`, async () => {
    const vm = await cloud.getVm(id);
    const open = await cloud.call("system.sqlquery", query).catch(() => "");
    return vm.state === running && vm.host === host && open.includes("<records><![CDATA[1]]>");
  });
  expect(await cloud.listMismatches()).to.deep.equal([]);
  for (const { id: hostId, name } of await cloud.listHosts()) {
    const [, vms = ""] = /<VMS>(.*?)<\/VMS>/s.exec(await cloud.call("host.info", hostId)) ?? [];
    expect(vms.includes(`<ID>${id}</ID>`), `${name} reserves capacity`).to.equal(name === host);
  }
}
