require_relative '../imports/header'
require_relative 'rule'

module Check
  # Images whose files refer to files that aren't theirs, and the VMs whose disks come from them. No import accepts such a file.
  class ForeignFiles < Rule
    # @return [Array<Finding>]
    def findings
      # Without the probe's answer, the storage may hang.
      return [] unless @picture.answers[Hypervisors::FRONT_END]

      @stores.images.select { |image| image.made && image.file && @stores.files.include?(image.datastore) }.filter_map { |image| check(image) }
    end

    private

    def check(image)
      file = path(image.file)
      reference = [file, *Dir.glob("#{file}.snap/[0-9]*")].filter_map { |layer| find_foreign_reference(layer, file) }.first or return
      users = @picture.machines.values_at(*image.machines).compact
      exposure = users.empty? ? '' : ", and so do the disks of #{list(users.map(&:name))}"
      find('foreign-file', nil, [], "Image #{image.name} refers to #{Imports::Header.describe(reference)}#{exposure}.",
           "That file may be another user's. Ask the owner of image #{image.id} for its origin, and delete it with its VMs.", object: image.id)
    end

    # Each snapshot of an image is based on another one.
    def find_foreign_reference(layer, file)
      return unless File.file?(layer)

      head = File.binread(layer, Imports::Header::BYTES).to_s
      reference = Imports::Header.find_reference(head)
      reference unless reference == :backing_file && own_snapshot?(head, file)
    rescue Errno::ENOENT
      # The image was deleted meanwhile.
      nil
    end

    def own_snapshot?(head, file)
      name = Imports::Header.read_backing_file(head).to_s
      name.match?(%r{\A(?:(?:[\w/]*/)?(?:#{File.basename(file)}|disk\.\d+)\.snap/)?\d+\z}n) && File.directory?("#{file}.snap")
    end
  end
end
