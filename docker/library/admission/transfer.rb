require_relative '../runtime/clock'
require_relative 'archive'
require_relative 'backups'
require_relative 'machine'
require_relative 'raw_disk'

module Admission
  # A script from oned to the transfer driver. The drivers read the VM's attributes from oned themselves.
  class Transfer
    include Clock

    CREATION = /^(?:CLONE|LN|MKIMAGE|MKSWAP)\b/
    # These steps let `qemu-img` guess the format of their first file.
    GUESS = %r{^(?<step>CLONE|CPDS|MVDS|RESIZE)\S* \S+ (?<host>[^\s:]+):(?<file>/\S+)}
    DISK = %r{/disk\.(\d+)\s}

    # @param cloud [Cloud]
    # @param id [Integer] a VM
    # @param file [String] the script
    def initialize(cloud, id, file)
      @cloud = cloud
      @id = id
      @file = file
    end

    # @return [String] the message for the action
    # @raise [Refusal]
    def check
      @script = File.read(@file, encoding: 'UTF-8').scrub
      @machine = read_machine
      check_disks
      check_start if @machine.new? && CREATION.match?(@script)
      @machine.element.xpath('HISTORY_RECORDS/HISTORY/HOSTNAME').each { |host| @machine.check_host(host.text) if @script.include?(" #{host.text}:") }
      @script.each_line { |line| check_raw_disk(line) }
      record_retention if @machine.new?
      @file
    end

    # @param reason [String]
    # @return [String]
    def format_failure(reason) = reason

    private

    # oned stores a disk that it attaches only after it has sent the script.
    def read_machine
      created = CREATION.match?(@script) ? @script.scan(DISK).flatten : []
      machine = within(10, every: 0.05) do
        element = @cloud.document('vmpool.infoset', @id.to_s, true).at_xpath('VM')
        element if element && (created - element.xpath('TEMPLATE/DISK/DISK_ID | TEMPLATE/CONTEXT/DISK_ID').map(&:text)).empty?
      end
      Machine.new(@cloud, machine || raise(Problem, "oned hasn't stored the VM's disks"))
    end

    # oned may release a VM's images before their copies are deleted.
    def check_disks
      @machine.check_syntax(['TEMPLATE/DISK', 'HISTORY_RECORDS/HISTORY', *('TEMPLATE/OS' if CREATION.match?(@script))])
      @machine.check_disks(@script.lines.all?(/\A(?:DELETE\b|\s*\z)/) ? :find_foreign_connection : :find_foreign)
    end

    # The start would be refused only after the disks have been copied. A VM that is deployed for its backup doesn't start.
    def check_start
      return if VmBackup::Machine.new(@machine.element).boot_disabled?

      @machine.check
      @machine.check_privileges
      @machine.element.xpath('USER_TEMPLATE/TPM_STATE[string()]').each { |state| Archive.repack(state.text) }
    end

    # No backup job has run for a VM without disks, so the setting is that of its template.
    def record_retention
      backups = Backups.new(@machine)
      backups.record_retention if backups.keep_last.positive?
    end

    def check_raw_disk(line)
      guess = GUESS.match(line) or return
      disk = RawDisk.list(@machine).find { |raw| raw.id == line[DISK, 1] }
      guess[:step] == 'CLONE' ? disk&.check_image(guess[:file]) : disk&.check_copy(guess[:host], guess[:file])
    end
  end
end
