import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

/** A backup with the hosts kvm1 and kvm2, a Ceph datastore and a backup datastore, and a function that restores it. */
const prelude = `
  export OPENNEBULA_POD=one-0 OPENNEBULA_RESTORE_SNAPSHOT=latest OPENNEBULA_RESTORE_REQUEST=request ROLE=restore
  mkdir -p /usr/share/opennebula-kubernetes/remotes /tmp/given/home/{.one,.ssh} /tmp/data/home
  echo 7.4.0 >/usr/share/opennebula-kubernetes/remotes/VERSION
  sed -i "s,VOLUME=/data,VOLUME=/tmp/data," $LIBRARY/storage/volume.sh
  echo 'repository() { [[ $1 != fetch ]] || { cp -a /tmp/given/. "$2" && echo 0a1b2c3d; }; }' >>$LIBRARY/backup/repository.sh
  echo key >/tmp/given/home/.one/one_key
  host() { echo "($1, 2, '<HOST><ID>$1</ID><NAME>$2</NAME><STATE>2</STATE><TEMPLATE>\${3:-}</TEMPLATE></HOST>')"; }
  store() { echo "($1, '<DATASTORE><ID>$1</ID><DS_MAD>$3</DS_MAD><TYPE>$2</TYPE><TEMPLATE>$4</TEMPLATE></DATASTORE>')"; }
  sqlite3 /tmp/given/database.sqlite "CREATE TABLE host_pool (oid, state, body); CREATE TABLE datastore_pool (oid, body);
    INSERT INTO host_pool VALUES $(host 0 kvm1), $(host 1 kvm2 "\${KVM2:-}");
    INSERT INTO datastore_pool VALUES $(store 1 0 ceph '<BRIDGE_LIST>ceph1 *</BRIDGE_LIST>'),
      $(store 100 3 restic '<MANAGED_BY>opennebula-kubernetes</MANAGED_BY>')"
  (cd /tmp/given; find . -type f -exec sha256sum {} + | jq -Rn '{version: "7.4.0", cloud: "a", time: "2026-01-31T12:00:00Z",
    checksums: ([inputs | capture("^(?<value>[0-9a-f]+)  ./(?<key>.*)$")] | from_entries)}' >/tmp/manifest; mv /tmp/manifest manifest.json)
  mkdir /tmp/role; TMPDIR=/tmp/role bash $LIBRARY/roles/restore
  cd /tmp/data/home
  query() { sqlite3 one.db "$1"; }`;

describe("A restore with declared hosts", () => {
  const scripts = ScriptSandbox.forSuite("jq", "sqlite3", "rsync", "ruby", "ssh");

  async function restore(hosts: string, script: string, variables = {}): Promise<string[]> {
    const env = { OPENNEBULA_RESTORE_HOSTS: hosts, ...variables };
    const { code, stdout, stderr } = await scripts.script(`${prelude}\n${script}`, "", env);
    expect(code, stderr).to.equal(0);
    return stdout.trim().split(/\r?\n/);
  }

  const mark = "<FIRST_SITE><![CDATA[YES]]></FIRST_SITE>";
  const states = 'query "SELECT state FROM host_pool"; ls -A .ssh';

  it("detaches the first site's hosts and backup datastores if it declares none of the hosts", async () => {
    const lines = await restore(
      "dr1 dr2",
      `query "SELECT state, body FROM host_pool WHERE oid = 1; SELECT body FROM datastore_pool"
      grep ^Host .ssh/hypervisors.first-site | paste -sd ' '; wc -c <.opennebula-kubernetes/site
      ssh -F .ssh/hypervisors.first-site kvm2 true 2>&1 | sed -n 1p || true; ls .detached-from-first-site`,
    );
    expect(lines).to.deep.equal([
      `8|<HOST><ID>1</ID><NAME>kvm2</NAME><STATE>8</STATE><TEMPLATE>${mark}</TEMPLATE></HOST>`,
      "<DATASTORE><ID>1</ID><DS_MAD>ceph</DS_MAD><TYPE>0</TYPE><TEMPLATE><BRIDGE_LIST>ceph1 *</BRIDGE_LIST></TEMPLATE></DATASTORE>",
      `<DATASTORE><ID>100</ID><DS_MAD>first-site</DS_MAD><TYPE>3</TYPE><TEMPLATE>${mark}</TEMPLATE></DATASTORE>`,
      "Host kvm1 Host kvm2 Host ceph1",
      "16",
      "kvm2 belongs to the first site, to which this front-end never connects",
      ".detached-from-first-site",
    ]);
  });

  it("changes no host if it declares one of the backup's hosts", async () => {
    expect(await restore("dr1 KVM2", states)).to.deep.equal(["2", "2"]);
  });

  it("unblocks the hosts if the restore is repeated with one of the backup's hosts", async () => {
    const repeat = `export OPENNEBULA_RESTORE_HOSTS=kvm1 OPENNEBULA_RESTORE_REQUEST=another
      mkdir /tmp/role; TMPDIR=/tmp/role bash $LIBRARY/roles/restore
      ${states}; find . -name site -not -path './backups/*'`;
    expect(await restore("dr1", repeat)).to.deep.equal(["2", "2"]);
  });

  it("treats a failback to a host of an earlier first site as a second site", async () => {
    const lines = await restore("kvm2", states, { KVM2: mark });
    expect(lines).to.deep.equal(["8", "8", "hypervisors.first-site"]);
  });
});
