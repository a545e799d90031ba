require_relative '../imports/stored_disk'
require_relative 'machine'

module Admission
  # A VM's raw disk, whose first bytes the guest has written.
  class RawDisk
    SIMULATION = '/var/lib/one/remotes/simulation'.freeze

    # @param machine [Machine]
    # @return [Array<RawDisk>] none in a simulated cloud, whose hosts have no disks
    def self.list(machine) = File.exist?(SIMULATION) ? [] : machine.element.xpath('TEMPLATE/DISK[DRIVER="raw"]').map { |element| new(machine, element) }

    # @param machine [Machine]
    # @param element [Nokogiri::XML::Element]
    def initialize(machine, element)
      @machine = machine
      @element = element
    end

    # @return [String]
    def id = @element.at_xpath('DISK_ID').text

    # @param file [String] in the image datastore
    # @raise [Refusal]
    def check_image(file) = refuse(Imports::StoredDisk.find_image_reference(file, @machine.look_up('datastore', @element.at_xpath('DATASTORE_ID').text)))

    # @param host [String]
    # @param file [String] in the VM's directory
    # @raise [Refusal]
    def check_copy(host, file) = refuse(Imports::StoredDisk.find_reference(host, file))

    private

    def refuse(reference)
      return unless reference

      raise Refusal, "Overwrite the start of raw disk #{id}. The operation is refused, because that disk begins with a disk image that refers to " \
                     "#{Imports::Header.describe(reference)}."
    end
  end
end
