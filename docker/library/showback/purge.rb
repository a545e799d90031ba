require 'fileutils'
require 'set'
require_relative '../runtime/cloud'
require_relative '../runtime/program'
require_relative '../runtime/reality'
require_relative '../runtime/states'

module Showback
  # Deletes the records and driver files of VMs that were terminated before a time. `onedb purge-done` would also take the VMs that have
  # costs, and oned shows costs only while their VM exists.
  class Purge
    VM_DIRECTORIES = '/var/lib/one/vms'.freeze
    # VMs in one call.
    BATCH = 500
    # oned prints a whole number without decimals.
    FREE = "vm_pool WHERE state = #{MachineState::DONE} AND oid NOT IN (SELECT vmid FROM vm_showback WHERE body NOT LIKE '%<TOTAL_COST>0<%')".freeze

    # @param cloud [Cloud]
    # @param cutoff [Time]
    def initialize(cloud, cutoff)
      @cloud = cloud
      @cutoff = cutoff
    end

    def run
      doubt = Reality.unknown(@cloud)
      return puts("terminated VMs are kept because #{doubt}") if doubt

      free = @cloud.select_ids(FREE).to_set
      due = @cloud.select_ids("vm_pool WHERE state = #{MachineState::DONE}").each_slice(BATCH).flat_map { |ids| select_due(ids) }
      purged = due.select { |id| free.include?(id) }
      purged.each_slice(BATCH) { |ids| delete_records(ids.join(',')) }
      remove_directories(@cloud.select_ids('vm_pool').to_set - due)
      puts "purged #{purged.size} VMs that were terminated before #{@cutoff.utc}, and kept the records of #{due.size - purged.size} that have costs"
    end

    private

    # A VM without an end time is kept.
    def select_due(ids)
      vms = @cloud.document('vmpool.infoset', ids.join(','), false).element_children
      vms.select { |vm| (1...@cutoff.to_i).cover?(vm.at_xpath('ETIME').text.to_i) }.map { |vm| Integer(vm.at_xpath('ID').text) }
    end

    # oned can't load a VM that lacks its history, so the VM goes first.
    def delete_records(list)
      @cloud.call('system.sql', "DELETE FROM vm_pool WHERE oid IN (#{list})", false)
      @cloud.call('system.sql', "DELETE FROM history WHERE vid IN (#{list})", false)
    end

    # OpenNebula never deletes these. A recent directory without a record belongs to a new VM, or to one that a restored database lacks.
    def remove_directories(known_ids)
      return unless File.directory?(VM_DIRECTORIES)

      Dir.children(VM_DIRECTORIES).grep(/\A\d+\z/).reject { |name| known_ids.include?(name.to_i) }.each do |name|
        directory = "#{VM_DIRECTORIES}/#{name}"
        FileUtils.rm_r(directory) if File.lstat(directory).mtime < @cutoff
      end
    end
  end
end

if $PROGRAM_NAME == __FILE__
  cutoff = Time.now - (Integer(ARGV.fetch(0)) * 86_400)
  Program.run { Showback::Purge.new(Cloud.new(Oned.new(port: 2633, timeout: 120), patience: 300), cutoff).run }
end
