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
