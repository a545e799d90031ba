require_relative 'attributes'
require_relative 'message'
require_relative 'template'

module Monitoring
  # Reduces a host's report to what that host may say about itself and its VMs.
  class Filter
    TYPES = %w[BEACON_HOST MONITOR_HOST SYSTEM_HOST MONITOR_VM STATE_VM EXEC_VM].freeze
    # The probes copy the answers of guest agents into these reports.
    GUEST_TYPES = %w[MONITOR_VM EXEC_VM].freeze
    EXEC_FIELDS = %w[ID PID STATUS RETURN_CODE STDOUT STDERR].freeze
    VM_ID = /\A(?:0|[1-9]\d{0,8})\z/
    # oned copies a PCI device's address and identifiers into the domain's XML, unescaped.
    PCI_VALUE = /\A[\w:.,() -]*\z/
    SIZE = /(?:DISK|SNAPSHOT)_SIZE *= *\[[\w=, ]{1,100}\]/
    MAX_ERROR_BYTES = 4096
    VM_START = /\bVM[ \t]*+=[ \t]*+\[/i
    # These limit the work for one report. An attribute has about 3 special characters.
    MAX_SPECIAL = 200_000
    MAX_VMS = 10_000
    MAX_VM_SPECIAL = 48
    MAX_METRICS_BYTES = 128 * 1024
    # oned stores a command's output in the VM. Both are Base64, and the limit is a multiple of 4, so they can be joined.
    MAX_OUTPUT_BYTES = 256 * 1024
    TRUNCATED = ["\n[The output was truncated to 192 KiB. Redirect it to a file in the VM.]\n"].pack('m0').freeze

    # The names of the attributes that were removed because no probe should report them.
    attr_reader :violations
    # Why the last unreadable or oversized entry of a VM was skipped, or nil.
    attr_reader :skipped
    # The number of VM entries that were passed on.
    attr_reader :vm_count

    # Returns the disk sizes in a datastore driver's report, which a host may have measured for the VMs of all hosts.
    def self.filter_disk_sizes(payload)
      vms = Template.parse(payload).filter_map do |name, vm|
        next unless name == 'VM' && vm.is_a?(Hash) && VM_ID.match?(vm['ID'])

        sizes = vm['MONITOR'].to_s.unpack1('m').scan(SIZE).join("\n")
        ['VM', { 'ID' => vm['ID'], 'MONITOR' => [sizes].pack('m0') }]
      end
      Template.format(vms)
    end

    # `vm_ids` are the VMs that OpenNebula has placed on the host.
    def initialize(vm_ids)
      @vm_ids = vm_ids
      @violations = []
      @vm_count = 0
    end

    # Returns the message to pass on to onemonitord.
    def apply(message)
      return message.with(Template.sanitize(message.payload.byteslice(0, MAX_ERROR_BYTES)), status: 'FAILURE') unless message.success?

      message.with(filter_payload(message.type, message.payload))
    end

    def filter_payload(type, payload)
      return '' if type == 'BEACON_HOST'

      attributes = GUEST_TYPES.include?(type) ? parse_each_vm(payload) : Template.parse(payload, max_special: MAX_SPECIAL)
      allowed = select_allowed(type, attributes)
      @vm_count += allowed.count { |name, _| name == 'VM' }
      Template.format(allowed)
    end

    private

    def select_allowed(type, attributes)
      case type
      when 'MONITOR_HOST', 'SYSTEM_HOST' then attributes.select { |name, value| allowed_on_host?(name, value) }
      when 'MONITOR_VM' then list_own_vms(attributes).filter_map { |vm| filter_metrics(vm) }
      when 'EXEC_VM' then keep_last(list_own_vms(attributes)).map { |vm| ['VM', vm.slice(*EXEC_FIELDS).transform_values { |text| truncate(text) }] }
      when 'STATE_VM' then filter_states(attributes)
      end
    end

    # An entry that one guest has made unreadable doesn't cost the other VMs theirs.
    def parse_each_vm(payload)
      entries = payload.b.split(VM_START, MAX_VMS + 2).drop(1)
      raise Rejection.new(:oversized, "the payload has more than #{MAX_VMS} VM entries") if entries.size > MAX_VMS

      entries.flat_map do |entry|
        Template.parse("VM=[#{entry}", max_special: MAX_VM_SPECIAL)
      rescue Rejection => e
        @skipped = e.message
        []
      end
    end

    # oned writes to its database for each entry, also for a repeated one.
    def keep_last(vms)
      vms.to_h { |vm| [vm['ID'], vm] }.values
    end

    def truncate(text)
      text.size > MAX_OUTPUT_BYTES ? text[0, MAX_OUTPUT_BYTES] + TRUNCATED : text
    end

    def allowed_on_host?(name, value)
      return remove(name) if Attributes.reserved?(name)
      return true unless value.is_a?(Hash)

      case name
      when 'PCI' then value.all? { |key, text| key != 'VMID' && (key.end_with?('_NAME') || PCI_VALUE.match?(text)) } || remove(name)
      when 'VM' then Attributes::DEPLOY_ID.match?(value['DEPLOY_ID']) || remove('DEPLOY_ID')
      else true
      end
    end

    # Other VMs are no violation: the probes also report the directories and domains that a migration left behind.
    def list_own_vms(attributes)
      list_vms(attributes).select { |vm| @vm_ids.include?(vm['ID'].to_i) }
    end

    def list_vms(attributes)
      attributes.filter_map { |name, vm| vm if name == 'VM' && vm.is_a?(Hash) && VM_ID.match?(vm['ID']) }
    end

    # oned ignores the state of another host's VM, but needs its ID to list it as a zombie. A VM with an invalid DEPLOY_ID keeps its
    # entry without a state, because oned powers off a VM that is missing from the list.
    def filter_states(attributes)
      states = keep_last(list_vms(attributes)).map do |vm|
        valid = Attributes.valid_deploy_id?(vm['DEPLOY_ID'].to_s, vm['ID']) || remove('DEPLOY_ID')
        ['VM', { 'ID' => vm['ID'], 'DEPLOY_ID' => valid ? vm['DEPLOY_ID'] : '', 'STATE' => valid ? vm['STATE'].to_s : '' }]
      end
      sync = attributes.select { |name, value| %w[SYNC_STATE MISSING_STATE].include?(name) && value.is_a?(String) }
      sync + states + list_missing(sync.to_h, states)
    end

    # The list may be older than a VM's start. oned ignores a listed state for 30 seconds after the start, but not a missing entry.
    def list_missing(sync, states)
      return [] unless sync['SYNC_STATE']&.casecmp?('yes') && sync['MISSING_STATE'] == 'POWEROFF'

      (@vm_ids.map(&:to_s) - states.map { |_, vm| vm['ID'] }).map { |id| ['VM', { 'ID' => id, 'DEPLOY_ID' => '', 'STATE' => 'POWEROFF' }] }
    end

    def filter_metrics(entry)
      Thread.pass
      metrics = entry['MONITOR'].to_s.unpack1('m')
      return ['VM', { 'ID' => entry['ID'], 'MONITOR' => [Template.sanitize(metrics)].pack('m0') }] if metrics.bytesize <= MAX_METRICS_BYTES

      @skipped = "the metrics of VM #{entry['ID']} exceed #{MAX_METRICS_BYTES} bytes"
      nil
    end

    def remove(name)
      @violations |= [name[0, 64]] if @violations.size < 10
      false
    end
  end
end
