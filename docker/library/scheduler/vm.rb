module Scheduler
  # A VM that waits for a host, as oned shows it.
  class Vm
    attr_reader :element, :id

    # @param cloud [Cloud]
    # @param ids [Array<Integer>]
    # @return [Array<Vm>] those that exist, in any order
    def self.load_all(cloud, ids)
      ids.each_slice(200).flat_map { |part| cloud.document('vmpool.infoset', part.join(','), true).xpath('VM').map { |element| new(element) } }
    end

    # @param element [Nokogiri::XML::Element]
    def initialize(element)
      @element = element
      @id = Integer(read('ID'))
    end

    def migration? = read('RESCHED') == '1'
    def locked? = read('LOCK/LOCKED').to_i.positive?
    def user = Integer(read('UID'))
    def owner = [user, Integer(read('GID'))]
    def created_at = Integer(read('STIME'))
    def priority = read('USER_TEMPLATE/USER_PRIORITY').to_f
    def host = read('HISTORY_RECORDS/HISTORY/HID').to_i
    def datastore = read('HISTORY_RECORDS/HISTORY/DS_ID').to_i
    def group = @element.at_xpath('TEMPLATE/VMGROUP/VMGROUP_ID')&.text&.to_i

    # @return [Boolean] true if the VM has a volatile data disk, and no backup setting for it
    def omits_disks_by_default?
      read('BACKUPS/BACKUP_CONFIG/BACKUP_VOLATILE').empty? && @element.xpath('TEMPLATE/DISK/TYPE').any? { |type| type.text.casecmp?('fs') }
    end

    # @return [Array(Integer, Integer)] CPU and memory, in the units of a host's capacity
    def demand = [(read('TEMPLATE/CPU').to_f * 100).floor, read('TEMPLATE/MEMORY').to_i * 1024]

    # @return [Array<String>] the expressions that a host must meet
    def host_requirements = [read('TEMPLATE/AUTOMATIC_REQUIREMENTS'), read('USER_TEMPLATE/SCHED_REQUIREMENTS')]
    def datastore_requirements = [read('TEMPLATE/AUTOMATIC_DS_REQUIREMENTS'), read('USER_TEMPLATE/SCHED_DS_REQUIREMENTS')]

    # @return [Hash{Integer => Array<String>}] the expressions of each NIC whose network the scheduler selects
    def network_requirements
      nics = @element.xpath('TEMPLATE/NIC[translate(NETWORK_MODE, "auto", "AUTO") = "AUTO"]')
      nics.to_h { |nic| [Integer(nic.at_xpath('NIC_ID').text), [read('TEMPLATE/AUTOMATIC_NIC_REQUIREMENTS'), nic.at_xpath('SCHED_REQUIREMENTS')&.text]] }
    end

    # @return [String] why the VM was last left waiting. oned prefixes the time, and keeps 100 bytes.
    def message = read('USER_TEMPLATE/SCHED_MESSAGE')

    private

    def read(path) = @element.at_xpath(path)&.text.to_s
  end
end
