module Admission
  # Compares a VM's disk with its image and its datastore.
  class Disk
    # oned copies these from the datastore or the image, unless the disk has them already.
    CONNECTION = %w[CEPH_CONF CEPH_HOST CEPH_KEY CEPH_SECRET CEPH_USER GLUSTER_HOST GLUSTER_VOLUME ISCSI_HOST ISCSI_IQN ISCSI_USAGE ISCSI_USER POOL_NAME
                    SHEEPDOG_HOST].freeze

    # @param machine [Machine]
    # @param element [Nokogiri::XML::Element]
    def initialize(machine, element)
      @machine = machine
      @element = element
    end

    # @return [Array<Nokogiri::XML::Element>] the attributes that lead to data which oned hasn't given to the VM
    def find_foreign = (volatile? ? select('SOURCE') : find_foreign_source) + find_foreign_connection

    # A datastore's settings may change after the disk is created, and oned doesn't update the disk.
    # @return [Array<Nokogiri::XML::Element>]
    def find_foreign_connection
      return [] unless @machine.new? || read('ATTACH') == 'YES'

      select(*CONNECTION).reject do |attribute|
        sources = [datastore, (image if image && @machine.administrators?(image))].compact
        sources.any? { |source| source.at_xpath("TEMPLATE/#{attribute.name}")&.text == attribute.text }
      end
    end

    private

    def read(name) = @element.at_xpath(name)&.text.to_s
    def select(*names) = @element.element_children.select { |attribute| names.include?(attribute.name) && !attribute.text.empty? }
    def volatile? = read('TYPE').match?(/\A(?:fs|swap)\z/i)
    def image = volatile? ? nil : @machine.look_up('image', read('IMAGE_ID'))
    def datastore = @machine.look_up('datastore', read('DATASTORE_ID'))

    # oned adds a VM to an image's list only after it has authorized the user.
    def find_foreign_source
      @machine.report_unassigned(@element, 'image') unless image&.at_xpath("VMS[ID=#{@machine.id}]")

      expected = read_expected
      select(*expected.keys).reject { |attribute| attribute.text == expected[attribute.name] } + (changes_shared_image? ? [@element] : [])
    end

    def read_expected
      expected = %w[SOURCE DATASTORE_ID].to_h { |name| [name, image.at_xpath(name)&.text] }.merge('TM_MAD' => datastore&.at_xpath('TM_MAD')&.text)
      image.at_xpath('FORMAT[. = "raw"]') ? expected.merge('DRIVER' => 'raw') : expected
    end

    def changes_shared_image?
      writes = read('SAVE').casecmp?('YES') || (read('CLONE') != 'YES' && read('READONLY') != 'YES')
      writes && !image.at_xpath('PERSISTENT[. = 1]')
    end
  end
end
