require_relative '../agreement/comparison'
require_relative '../runtime/failover_record'
require_relative 'entry'
require_relative 'notice'
require_relative 'vm'

module Failover
  # Keeps a first site from starting VMs that a second site has taken over. oned rejects every operation on a locked VM, whether it comes from VM
  # failover, a hook, a scheduled action or a user. VMs that are running aren't stopped.
  module Hold
    MESSAGE = "a second site has taken over this site's VMs, so they are locked here. See \"When the first site returns\" in the manual".freeze

    # Returns true if the text is a valid notice that wasn't applied before.
    def self.apply(cloud, text)
      return false unless Notice.valid?(text)

      record = FailoverRecord.read(cloud)
      return false if [record.notice, record.dismissed].include?(text)

      vms = Vm.living(cloud).reject { |vm| record.excluded.include?(vm.id) }
      record.update(state: record.state || FailoverRecord::HELD)
      record.update_vms(vms) do |entry, vm|
        updated = Entry.record_power(entry, vm).except('unlocked')
        updated['running'] = true if vm.crashed? && !entry.key?('running')
        updated
      end
      vms.each { |vm| cloud.call('vm.lock', vm.id, Vm::LOCK_LEVEL, false) }
      record.update(notice: text)
      Agreement.ask_soon
      true
    end
  end
end
