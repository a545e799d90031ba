# shellcheck shell=bash
# Identifies OpenNebula's tables, because a database may be shared with other applications.

# is_own [SCHEMA]: prints an SQL condition that matches OpenNebula's tables, their temporary names during an upgrade, and this package's
# tables. The list covers OpenNebula 5 to 7.6. Newer tables are recognized by their columns.
is_own() {
  local schema=${1:-DATABASE()}
  echo "table_schema = $schema AND (table_name REGEXP '^opennebula_(kubernetes|new_|old_)' OR TRIM(LEADING 'old_' FROM table_name) IN (
  'acl', 'backupjob_pool', 'cluster_datastore_relation', 'cluster_network_relation', 'cluster_pool', 'cluster_vnc_bitmap',
  'datastore_pool', 'db_versioning', 'document_pool', 'group_pool', 'group_quotas', 'group_vlans', 'history', 'hook_log', 'hook_pool',
  'host_monitoring', 'host_pool', 'image_pool', 'local_db_versioning', 'logdb', 'marketplace_pool', 'marketplaceapp_pool',
  'network_pool', 'network_vlan_bitmap', 'pki', 'pki_issued', 'plan_pool', 'pool_control', 'schedaction_pool', 'secgroup_pool',
  'system_attributes', 'template_pool', 'user_pool', 'user_quotas', 'vdc_pool', 'vm_import', 'vm_monitoring', 'vm_pool', 'vm_showback',
  'vmgroup_pool', 'vn_template_pool', 'vrouter_pool', 'zone_pool') OR table_name IN (SELECT table_name FROM information_schema.columns
  WHERE table_schema = $schema AND column_name IN ('oid', 'body') GROUP BY table_name HAVING COUNT(*) = 2))"
}
