class Proofs
  # The guards of VMs. `startup` has replaced ssh, so that the front-end is its own host.
  module Machines
    STARTED = '3'.freeze
    # RUNNING, BOOT_FAILURE and PROLOG_FAILURE.
    SETTLED = 'LCM_STATE[. = 3 or . = 36 or . = 39]'.freeze

    def prove_vm_admission = [starts?(''), starts?('SPICE_OPTIONS=canary')]
    def prove_driver_loader = prove_vm_admission
    def prove_vm_confinement = [starts?(''), starts?('', reply: 'one-$2/canary')]

    def prove_restricted_attributes
      %w[LABEL RECOVERY].map { |name| accepted? { create(@member, 'vm', "CPU=1 MEMORY=1 #{name}=canary", true) } }
    end

    def prove_network_access
      networks = [1, 0].map { |bit| create_network("network-#{bit}").tap { |id| @oneadmin.call('one.vn.chmod', id, *[1] * 6, bit, 0, 0) } }
      group = create(@oneadmin, 'group', 'team')
      @oneadmin.call('one.user.chgrp', create(@oneadmin, 'user', 'newcomer', @password, ''), group)
      networks.map { |id| accepted? { @oneadmin.as('newcomer').call('one.vn.info', id) } }
    end

    def prove_documents
      id = create(@member, 'vm', 'CPU=1 MEMORY=1', true)
      list = '<BACKUPS><BACKUP_IDS><ID>999999</ID></BACKUP_IDS></BACKUPS>'
      @member.call('one.vm.update', id, %(NOTE="#{list}"), 1)
      is_text = read('vm', id, 'USER_TEMPLATE/NOTE') == list
      accepted? { @member.call('one.vm.update', id, %(NOTE="\n]]></NOTE></USER_TEMPLATE>#{list}<USER_TEMPLATE><NOTE><![CDATA["), 1) }
      [is_text, read('vm', id, 'BACKUPS/BACKUP_IDS/ID')]
    end

    # oned would ask only for a cluster with monitored hosts, so this runs the driver itself. It answers in order.
    def prove_onedrs_clusters
      replace_driver('scheduler/one_drs/optimize', 'cat >/dev/null')
      cluster = create(@oneadmin, 'cluster', 'optimized')
      @oneadmin.call('one.cluster.update', cluster, 'ONE_DRS=[AUTOMATION=manual,POLICY=pack]', 1)
      IO.popen(['timeout', TIMEOUT_SECONDS.to_s, '/usr/lib/one/mads/one_sched'], 'r+') do |driver|
        driver.puts('OPTIMIZE 0 -', "OPTIMIZE #{cluster} -")
        first = driver.each_line.find { |line| line.start_with?('OPTIMIZE') }.to_s.split[2]
        [cluster.to_s, '0'].map { |id| first == id }
      end
    end

    private

    def create_network(name) = create(@oneadmin, 'vn', "NAME=#{name} VN_MAD=dummy BRIDGE=none", -1)
    def host = @host ||= create(@oneadmin, 'host', 'host', 'none', 'kvm', -1)
    def system_datastore = @system_datastore ||= create(@oneadmin, 'datastore', 'NAME=volatile TYPE=SYSTEM_DS TM_MAD=dummy', -1)

    def starts?(attributes, reply: 'one-$2')
      (@starts ||= {}).fetch([attributes, reply]) { |key| @starts[key] = read('vm', start(attributes, reply), 'LCM_STATE') == STARTED }
    end

    def start(attributes, reply)
      replace_driver('vmm/kvm/deploy', %(cat >/dev/null; set -- "${@: -3}"; echo "#{reply}"))
      id = create(@member, 'vm', "CPU=1 MEMORY=1 DISK=[TYPE=fs,SIZE=1,FORMAT=raw] #{attributes}", true)
      @oneadmin.call('one.vm.deploy', id, host, false, system_datastore, '')
      await { read('vm', id, SETTLED) }
      id
    end
  end
end
