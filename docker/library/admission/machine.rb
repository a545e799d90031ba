require_relative '../runtime/acl'
require_relative '../runtime/administrators'
require_relative '../runtime/cloud'
require_relative 'approvals'
require_relative 'disk'
require_relative 'nic'
require_relative 'syntax'

module Admission
  # An action must not run. The message is for the VM's owner. Its remedy comes first, because only 61 characters of it may reach the VM's ERROR.
  class Refusal < Problem; end
  # A VM has an image or an address that oned hasn't given to it.
  class Unassigned < Refusal; end

  # Decides whether a VM's attributes may reach a host. README.md explains why oned's restricted attributes aren't enough.
  class Machine
    # These name a file or a program on the host or the front-end, or are part of the domain's XML.
    PRIVILEGED = %w[CONTEXT/FILES EMULATOR HYPERV_OPTIONS HYPERV_TIMERS OS/BOOTLOADER OS/INITRD OS/KERNEL RAW/DATA SPICE_OPTIONS].freeze

    # @param attribute [Nokogiri::XML::Element]
    # @return [String] such as "OS/KERNEL"
    def self.name_attribute(attribute) = [attribute.parent.name, attribute.name].join('/').delete_prefix('TEMPLATE/')

    # @param cloud [Cloud]
    # @param id [Integer]
    # @return [Machine] the VM as oned has it now
    def self.load(cloud, id) = new(cloud, cloud.show('vm', id))

    # @return [Nokogiri::XML::Element]
    attr_reader :element
    # @return [Cloud]
    attr_reader :cloud

    # @param cloud [Cloud]
    # @param element [Nokogiri::XML::Element]
    # @param cache [Hash] for the objects that several VMs refer to
    def initialize(cloud, element, cache = {})
      @cloud = cloud
      @element = element
      @cache = cache
    end

    # @return [Integer]
    def id = Integer(read('ID'), 10)

    # @param object [Nokogiri::XML::Element] the VM, or an object of any other kind
    # @return [Boolean] true if its owner is an administrator
    def administrators?(object = @element)
      (@cache[:administrators] ||= Administrators.new { @cloud.show('group', 0) }).include?(object.at_xpath('UID')&.text)
    end

    # @return [Boolean] true until its disks have been created
    def new? = read('HISTORY_RECORDS/HISTORY/SEQ').to_i.zero? && read('HISTORY_RECORDS/HISTORY/RSTIME').to_i.zero?

    # @param path [String]
    # @return [String]
    def read(path) = @element.at_xpath(path)&.text.to_s

    # @return [Approvals]
    def approvals = @approvals ||= Approvals.new(self)

    # @param kind [String]
    # @param id [String]
    # @return [Nokogiri::XML::Element, nil]
    def look_up(kind, id)
      @cache.fetch([kind, id]) { @cache[[kind, id]] = (@cloud.show(kind, id.to_i) if id.match?(/\A\d{1,9}\z/)) }
    rescue Cloud::Refusal => e
      raise unless e.missing?
    end

    # @param path [String] of an attribute, such as "RAW/DATA"
    # @return [Array<Nokogiri::XML::Element>] the VM templates that the VM's owner may use, and in which only administrators can set it
    def list_templates(path)
      config = @cache[:config] ||= @cloud.document('system.config')
      acl = @cache[:acl] ||= Acl.new(@cloud, Integer(config.at_xpath('FEDERATION/ZONE_ID').text))
      usable = acl.select_allowed(@cache[:templates] ||= read_templates, %w[UID GID].map { |name| Integer(read(name)) })
      config.xpath('VM_RESTRICTED_ATTR').map(&:text).include?(path) ? usable : usable.reject { |template| acl.delegated?(template) }
    end

    # Makes the checks for a VM that gets a device.
    # @raise [Refusal]
    def check
      check_syntax
      check_disks
      check_nics
    end

    # @param paths [Array<String>] some of PRIVILEGED
    # @raise [Refusal]
    def check_privileges(paths = PRIVILEGED)
      attributes = paths.flat_map { |path| @element.xpath("TEMPLATE/#{path}[normalize-space()]").to_a }
      require_approval(attributes.reject { |attribute| own_kernel?(attribute) })
    end

    # @param parts [Array<String>] keys of Syntax::PARTS
    # @raise [Refusal]
    def check_syntax(parts = Syntax::PARTS.keys)
      refuse(Syntax.find_invalid(@element, parts), 'Use plain characters in %s', 'may have only letters, digits and _./+@%:=,-')
    end

    # @param search [Symbol] a method of Disk
    # @raise [Refusal]
    def check_disks(search = :find_foreign)
      return if administrators?

      foreign = @element.xpath('TEMPLATE/DISK').flat_map { |disk| Disk.new(self, disk).public_send(search) }
      refuse(foreign, 'Define the VM without %s', "doesn't match its image or datastore")
    end

    # @param name [String] a host that a driver is about to contact
    # @raise [Refusal]
    def check_host(name)
      return if administrators? || (Syntax::WORD.match?(name) && @cloud.select_ids("host_pool WHERE name = '#{name}'").any?)

      raise Refusal, "Ask an administrator to delete the VM. It is refused, because its host isn't one of the cloud's hosts."
    end

    # @param device [Nokogiri::XML::Element] a disk or a NIC
    # @param source [String]
    # @raise [Unassigned]
    def report_unassigned(device, source)
      raise Unassigned, "Detach the #{device.name}, or ask an administrator to run `check`. The VM is refused, because that device's #{source} doesn't list it."
    end

    # Stores the approvals that the checks have found.
    def store_approvals
      update = approvals.build_update
      @cloud.update('vm', id, update) if update && !@element.at_xpath('LOCK')
    end

    private

    # A locked template keeps its permissions.
    def read_templates = @cloud.everybodys('template').select { |template| administrators?(template) }.each { |template| template.xpath('LOCK').remove }

    def check_nics
      nics = @element.xpath('TEMPLATE/NIC | TEMPLATE/NIC_ALIAS | TEMPLATE/PCI').map { |nic| Nic.new(self, nic) }
      nics.flat_map(&:list_inherited_options).each { |option| approvals.add(option) }
      require_approval(nics.flat_map(&:find_foreign))
    end

    def require_approval(attributes)
      refuse(attributes.reject { |attribute| approvals.approve?(attribute) }, 'Remove %s or ask an administrator',
             'needs the same value in a VM template that you may use, and in which only administrators can set it')
    end

    # oned copies KERNEL_DS and INITRD_DS into the VM's directory.
    def own_kernel?(attribute) = attribute.parent.name == 'OS' && attribute.text.match?(%r{\A/[\w/-]+/\d+/#{id}/(?:kernel|initrd)\z})

    def refuse(attributes, remedy, reason)
      raise Refusal, "#{remedy % Machine.name_attribute(attributes.first)}. The VM is refused, because that attribute #{reason}." if attributes.any?
    end
  end
end
