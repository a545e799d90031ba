require 'open3'
require 'rexml/document'
require_relative 'location'

module Drivers
  # What oned records about the VM of a transfer.
  class Vm
    # HOTPLUG and HOTPLUG_EPILOG_POWEROFF.
    DETACH_STATES = %w[17 34].freeze
    HISTORY = 'HISTORY_RECORDS/HISTORY[last()]'.freeze

    def initialize(id)
      xml, status = Open3.capture2('onevm', 'show', '-x', id)
      raise Error, "Can't read VM #{id}. Retry when oned responds." unless status.success?

      @root = REXML::Document.new(xml).root
    end

    def context_disk = "disk.#{@root.text('TEMPLATE/CONTEXT/DISK_ID')}"
    def detaching? = DETACH_STATES.include?(@root.text('LCM_STATE'))

    # Whether a stop or an undeployment has completed since the VM last ran.
    def undeployed? = @root.text("#{HISTORY}/EETIME").to_i.positive?

    # Differs for each VM, and for each of its deployments.
    def deployment = ['ID', 'STIME', "#{HISTORY}/SEQ"].map { |path| @root.text(path) }

    # Returns the attributes of the disks that must be in the VM directory, by file name.
    def list_file_disks
      disks = @root.get_elements('TEMPLATE/DISK').map { |disk| disk.elements.to_h { |child| [child.name, child.text] } }
      disks.select { |disk| file?(disk) }.to_h { |disk| ["disk.#{disk['DISK_ID']}", disk] }
    end

    # Matches the files that its disks may refer to: those in its directories, its logical volumes, and its images on shared storage.
    def match_own_files
      id = Integer(@root.text('ID'))
      shared = @root.get_elements('TEMPLATE/DISK').reject { |disk| %w[local ssh].include?(disk.text('TM_MAD')) }
      images = shared.filter_map { |disk| disk.text('SOURCE')&.squeeze('/') }
      Regexp.union(%r{\A[^/]|\A/var/lib/one/datastores/\d+/#{id}/|\A/dev/vg-one[\w-]*/lv-one-#{id}-\d+\z}, %r{\A#{Regexp.union(images)}(?:\.snap/\d+)?\z})
    end

    private

    def file?(disk)
      return false if disk.values_at('TYPE', 'DISK_TYPE').grep(/CDROM|FILE_?SYSTEM/i).any?

      %w[local ssh shared qcow2].include?(disk['TM_MAD']) || disk.values_at('TM_MAD', 'TM_MAD_SYSTEM') == %w[ceph ssh]
    end
  end
end
