/** Returns a statement for SQLite that copies a VM's row to `count` IDs from `first`, which is much faster than creating VMs. */
export function buildVmCopySql(vm: number, count: number, first = vm + 1): string {
  const columns =
    "name, body, uid, gid, state, lcm_state, resched, owner_u, group_u, other_u, short_body, body_json";
  return `WITH RECURSIVE ids(id) AS (SELECT ${first} UNION SELECT id + 1 FROM ids LIMIT ${count})
    INSERT OR IGNORE INTO vm_pool SELECT id, ${columns} FROM ids, vm_pool WHERE oid = ${vm}`;
}
