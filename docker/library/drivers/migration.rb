require_relative 'location'

module Drivers
  # Rejects a step of a live migration if the directory that the step deletes is in use, or may be the only copy.
  class Migration
    VIRSH = %w[virsh --connect qemu:///system --readonly].freeze
    SHARED_DRIVERS = %w[shared qcow2 fs_lvm].freeze

    # Takes the path of the driver's script, and the script's arguments.
    def initialize(script, source_host, target_host, path, vm_id, _datastore_id = nil, calling_driver = nil)
      @driver, @action = script.split('/').last(2)
      @source = Location.new("#{source_host}:#{path}")
      @target = source_host == target_host ? @source : Location.new("#{target_host}:#{path}")
      @vm_id = vm_id
      @calling_driver = calling_driver
    end

    def run
      # The system datastore's driver has made the checks before it calls the drivers of the disks.
      return if @calling_driver

      Location.lock(*[@source, @target].uniq) do
        reject('an earlier migration is still running') if migration_running?
        if @source == @target
          check_datastores
        elsif finished?
          check_source_deletion
        else
          check_target_deletion
        end
      end
    end

    private

    def finished? = @action == 'postmigrate'
    def shared_driver? = SHARED_DRIVERS.include?(@driver)
    def running?(side) = side.run(*VIRSH, 'list', '--name').split.include?("one-#{@vm_id}")

    # The VM's ID is the fourth argument of the driver's `migrate` script.
    def migration_running? = @source.process?("/migrate\\0([^\\0]*\\0){3}\\Q#{@vm_id}\\E\\0")

    def check_source_deletion
      return if shared_driver?

      reject("the VM runs on #{@source.host}") if running?(@source)
      reject("the VM doesn't run on #{@target.host}") if !running?(@target) && @source.exist?
      reject_shared_directory
    end

    def check_target_deletion
      reject("the VM runs on #{@target.host}") if running?(@target)
      reject("the VM doesn't run on #{@source.host}") unless running?(@source)
      reject_shared_directory unless shared_driver?
    end

    def reject_shared_directory
      reject("both hosts share #{@source.path}, which this driver would delete") if @target.same?(@source)
    end

    def check_datastores
      used = @source.run(*VIRSH, 'domblklist', "one-#{@vm_id}").squeeze('/').scan(%r{/\d+/#{@vm_id}(?=/disk\.)})
      moved, unmoved = used.partition { |directory| @target.path.end_with?(directory) }
      endangered = finished? ? unmoved : moved
      reject('the VM uses the directory that would be deleted') if endangered.any?
    end

    def reject(reason)
      raise Error, "#{@action} of VM #{@vm_id} stopped, because #{reason}. Nothing was deleted. Run `npx opennebula-kubernetes check`."
    end
  end
end
