require_relative '../runtime/clock'
require_relative '../runtime/cloud'
require_relative '../runtime/states'
require_relative '../vm-backup/remains'

module Proof
  # A tiny virtual machine of ours on a given host, which shows that libvirt and QEMU work there. Users don't notice it.
  class TinyMachine
    include Clock

    # Seconds in which it has to run, or to arrive elsewhere; and in which OpenNebula begins that.
    START, BEGUN = 300, 10
    LOG = 'search the oned log for [VM %d]'.freeze
    SIZE = { 'CPU' => 0.1, 'MEMORY' => 64, 'MANAGED_BY' => Cloud::MARK, 'BACKUP' => 'NO' }.freeze

    attr_reader :id

    # Deletes what killed runs have left, and waits until it is gone. NAME is what they gave such a machine, whatever it is called now. One that
    # doesn't end is deleted all the same after a minute.
    def self.clean(cloud, name)
      (START / 2).times do |round|
        left = VmBackup::Remains.of(cloud, 'vm', name)
        return if left.empty?

        machines = left.map { |id| new(cloud, id) }
        machines.each(&:delete) if round.zero?
        machines.each(&:force) if round == 30
        sleep 2
      end
    end

    # It waits until it is deployed.
    def self.make(cloud, name, **more)
      id = VmBackup::Remains.make(cloud, 'vm', name) { |mark| cloud.call('vm.allocate', Cloud.template('NAME' => name, **SIZE, **mark, **more), true) }
      new(cloud, id)
    end

    def initialize(cloud, id)
      @cloud, @id = cloud, id
    end

    def deploy(host)
      @cloud.call('vm.deploy', id, host, false, Migration::SAME_DATASTORE, '')
      await(host)
    end

    def migrate(host)
      @cloud.call('vm.migrate', id, host, true, false, Migration::SAME_DATASTORE, Migration::POLITE)
      await(host)
    end

    # Waits until it runs on the host, or anywhere.
    def await(host = nil)
      began = now
      loop do
        found = info
        state, place = %w[LCM_STATE HISTORY_RECORDS/HISTORY[last()]/HID].map { |path| found.at_xpath(path)&.text.to_i }
        return if state == ActiveState::RUNNING && [nil, place].include?(host) && arrived?(found)
        # After a failed migration, it runs where it was.
        stays = place != host && state == ActiveState::RUNNING && now > began + BEGUN
        raise Problem, error(found) if stays || ActiveState::FAILURES.include?(state)
        raise Problem, "timed out after #{START} s; #{LOG % id}" if now > began + START

        sleep 2
      end
    end

    def info
      @cloud.show('vm', id)
    end

    # Its hypervisor confirms that it has ended. With `recover`, OpenNebula wouldn't wait for that, and it might run on.
    def delete
      @cloud.call('vm.action', 'terminate-hard', id)
    rescue Problem
      force
    end

    # Whatever its state is.
    def force
      @cloud.call('vm.recover', id, RecoverOperation::DELETE)
    rescue Problem => e
      puts "VM #{id} couldn't be cleaned up: #{e.message}"
    end

    private

    # OpenNebula has the new host in its record before the machine leaves the former one.
    def arrived?(machine)
      machine.at_xpath('HISTORY_RECORDS/HISTORY[last()-1]/ETIME')&.text != '0'
    end

    # OpenNebula doesn't write each reason into the machine.
    def error(machine)
      ['fails', Cloud.reason(machine.at_xpath('USER_TEMPLATE/ERROR')&.text), LOG % id].compact.join(': ')
    end
  end
end
