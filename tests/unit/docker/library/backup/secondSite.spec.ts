import { expect } from "chai";
import { ScriptSandbox } from "../../../../support/scripts/scriptSandbox";

/** A backup with the hosts kvm1 and kvm2, and shared, Ceph, local and backup datastores. The script restores it. */
const prelude = `
  export OPENNEBULA_POD=one-0 OPENNEBULA_RESTORE_SNAPSHOT=latest OPENNEBULA_RESTORE_REQUEST=request ROLE=restore
  mkdir -p /usr/share/opennebula-kubernetes/remotes /tmp/given/home/{.one,.ssh} /tmp/data/home
  echo 7.4.0 >/usr/share/opennebula-kubernetes/remotes/VERSION
  sed -i "s,VOLUME=/data,VOLUME=/tmp/data," $LIBRARY/storage/volume.sh
  echo 'run_repository_task() { [[ $1 != fetch ]] || { cp -a /tmp/given/. "$2" && echo 0a1b2c3d; }; }' >>$LIBRARY/backup/repository.sh
  echo key >/tmp/given/home/.one/one_key
  host() { echo "($1, 2, '<HOST><ID>$1</ID><NAME>$2</NAME><STATE>2</STATE><TEMPLATE></TEMPLATE></HOST>')"; }
  store() { echo "($1, '<DATASTORE><ID>$1</ID><DS_MAD>$3</DS_MAD><TM_MAD>$4</TM_MAD><TYPE>$2</TYPE><STATE>0</STATE><TEMPLATE>$5</TEMPLATE></DATASTORE>')"; }
  sqlite3 /tmp/given/database.sqlite "CREATE TABLE host_pool (oid, state, body); CREATE TABLE datastore_pool (oid, body);
    INSERT INTO host_pool VALUES $(host 0 kvm1), $(host 1 kvm2);
    INSERT INTO datastore_pool VALUES $(store 0 1 - shared '<TM_MAD>shared</TM_MAD>'), $(store 2 0 fs local ''),
      $(store 1 0 ceph ceph '<DS_MAD>ceph</DS_MAD><TM_MAD>ceph</TM_MAD><BRIDGE_LIST>ceph1 *</BRIDGE_LIST>'),
      $(store 100 3 restic - '<MANAGED_BY>opennebula-kubernetes</MANAGED_BY>');
    CREATE TABLE cluster_pool (oid, body);
    INSERT INTO cluster_pool VALUES (0, '<CLUSTER><ID>0</ID><TEMPLATE><FAILOVER>{}</FAILOVER></TEMPLATE></CLUSTER>')"
  restore() {
    (cd /tmp/given; rm -f manifest.json; find . -type f -exec sha256sum {} + | jq -Rn '{version: "7.4.0", cloud: "a", time: "2026-01-31T12:00:00Z",
      checksums: ([inputs | capture("^(?<value>[0-9a-f]+)  ./(?<key>.*)$")] | from_entries)}' >/tmp/manifest; mv /tmp/manifest manifest.json)
    mkdir /tmp/role; TMPDIR=/tmp/role bash $LIBRARY/roles/restore
  }
  restore
  cd /tmp/data/home
  query() { sqlite3 one.db "$1"; }
  datastores() { query "SELECT body FROM datastore_pool ORDER BY oid" | sed -E 's/<TEMPLATE.*//; s/(<[^>]*>)+/ /g; s/^ | $//g'; }`;

describe("A restore with declared hosts", () => {
  const scripts = ScriptSandbox.forSuite("jq", "sqlite3", "rsync", "ssh", "gem:nokogiri");

  async function restore(hosts: string, script: string): Promise<string[]> {
    const env = { OPENNEBULA_RESTORE_HOSTS: hosts };
    const { code, stdout, stderr } = await scripts.script(`${prelude}\n${script}`, "", env);
    expect(code, stderr).to.equal(0);
    return stdout.trim().split(/\r?\n/);
  }

  const mark = "<FIRST_SITE><![CDATA[YES]]></FIRST_SITE>";
  const states = 'query "SELECT state FROM host_pool"; ls -A .ssh';

  it("detaches the first site's hosts and storage if it declares none of the hosts", async () => {
    const lines = await restore(
      "dr1 dr2",
      `query "SELECT state, body FROM host_pool WHERE oid = 1; SELECT body FROM datastore_pool WHERE oid = 100; SELECT body FROM cluster_pool" | sed 's/<RESTORED_BACKUP>.*//'
      datastores
      grep ^Host .ssh/hypervisors.first-site | paste -sd ' '; wc -c <.opennebula-kubernetes/site
      ssh -F .ssh/hypervisors.first-site kvm2 true 2>&1 | sed -n 1p || true; ls .detached-from-first-site`,
    );
    expect(lines).to.deep.equal([
      `8|<HOST><ID>1</ID><NAME>kvm2</NAME><STATE>8</STATE><TEMPLATE>${mark}</TEMPLATE></HOST>`,
      `<DATASTORE><ID>100</ID><DS_MAD>first-site</DS_MAD><TM_MAD>-</TM_MAD><TYPE>3</TYPE><STATE>0</STATE><TEMPLATE>${mark}</TEMPLATE></DATASTORE>`,
      "<CLUSTER><ID>0</ID><TEMPLATE><FIRST_SITE_FAILOVER>{}</FIRST_SITE_FAILOVER>",
      ...[
        "0 - first-site 1 1",
        "1 first-site first-site 0 0",
        "2 fs local 0 0",
        "100 first-site - 3 0",
      ],
      "Host kvm1 Host kvm2 Host ceph1",
      "32",
      "kvm2 belongs to the first site, to which this front-end never connects",
      ".detached-from-first-site",
    ]);
  });

  it("changes no host if it declares one of the backup's hosts", async () => {
    expect(await restore("dr1 KVM2", states)).to.deep.equal(["2", "2"]);
  });

  it("unblocks the hosts if the restore is repeated with one of the backup's hosts", async () => {
    const repeat = `export OPENNEBULA_RESTORE_HOSTS=kvm1 OPENNEBULA_RESTORE_REQUEST=another
      restore
      ${states}; find . -name site -not -path './backups/*'`;
    expect(await restore("dr1", repeat)).to.deep.equal(["2", "2"]);
  });

  it("attaches a site's hosts and storage again in a failback, and detaches the other site", async () => {
    const failback = `query "INSERT INTO host_pool VALUES $(host 2 dr1)"
      cp one.db /tmp/given/database.sqlite; cd /; rm -r /tmp/data/home; mkdir /tmp/data/home
      OPENNEBULA_RESTORE_HOSTS=kvm2 restore; cd /tmp/data/home
      query "SELECT state, body LIKE '%FIRST_SITE%' FROM host_pool"; datastores
      grep ^Host .ssh/hypervisors.first-site | paste -sd ' '`;
    expect(await restore("dr1", failback)).to.deep.equal([
      ...["8|1", "0|0", "8|1"],
      ...["0 - shared 1 0", "1 ceph ceph 0 0", "2 fs local 0 0", "100 first-site - 3 0"],
      "Host kvm1 Host dr1",
    ]);
  });

  it("doesn't restore the first site's backup to a second site that has lost its volume", async () => {
    const loss = `cd /; rm -r /tmp/data/home; mkdir /tmp/data/home
      OPENNEBULA_STARTED_MARKER=one-started restore 2>&1 | grep -c 'kubectl delete configmap one-started' || true
      find /tmp/data/home -name one.db`;
    expect(await restore("dr1", loss)).to.deep.equal(["1"]);
  });
});
