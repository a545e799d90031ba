require 'fileutils'
require 'set'
require_relative '../runtime/cloud'
require_relative '../runtime/program'
require_relative '../runtime/reality'
require_relative '../runtime/states'

module Showback
  # Deletes the records and driver files of VMs that were terminated before a time. Their calculated costs stay.
  class Purge
    VM_DIRECTORIES = '/var/lib/one/vms'.freeze
    # `onedb purge-done` would take a VM without an end time for the oldest one.
    EARLIEST = Time.utc(1970, 1, 2)
    # For each page, the database skips all earlier ones. At the default of 200, a year of VMs takes minutes.
    PAGE_SIZE = 5000
    # The number of the oldest terminated VMs that show whether `onedb purge-done` has finished.
    SAMPLE_SIZE = 100

    # @param cloud [Cloud]
    # @param cutoff [Time]
    def initialize(cloud, cutoff)
      @cloud = cloud
      @cutoff = cutoff
    end

    def run
      doubt = Reality.unknown(@cloud)
      return puts("terminated VMs are kept because #{doubt}") if doubt

      before = @cloud.select_ids('vm_pool')
      purge_records
      after = @cloud.select_ids('vm_pool').to_set
      remove_directories(after)
      puts "purged #{before.count { |id| !after.include?(id) }} VMs that were terminated before #{@cutoff.utc}"
    end

    private

    # The command also exits with 0 after some failures.
    def purge_records
      times = ['--start', EARLIEST.strftime('%F %T UTC'), '--end', @cutoff.utc.strftime('%F %T UTC')]
      is_done = system('onedb', 'purge-done', *times, '--pages', PAGE_SIZE.to_s, out: File::NULL)
      remaining = find_due_vm
      return if is_done && remaining.nil?

      raise Problem, "`onedb purge-done` #{remaining ? "has left VM #{remaining}" : 'failed'}. Check the log of the oned container"
    end

    def find_due_vm
      ids = @cloud.select_ids("vm_pool WHERE state = #{MachineState::DONE} ORDER BY oid LIMIT #{SAMPLE_SIZE}")
      vms = ids.empty? ? [] : @cloud.document('vmpool.infoset', ids.join(','), false).element_children
      vms.find { |vm| (EARLIEST.to_i...@cutoff.to_i).cover?(vm.at_xpath('ETIME').text.to_i) }&.at_xpath('ID')&.text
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
