require_relative '../confinement/delivery'
require_relative 'location'

module Drivers
  # Makes a new image of the archive on stdin, in which a host sends a disk for "save as".
  class SavedDisk
    # @param path [String] the image, on the front-end
    def initialize(path)
      @image = Location.new(path)
    end

    def run
      Location.lock(@image) do
        @image.stage do |staging|
          file = File.join(staging, @image.name)
          raise Error, "The disk for #{@image} wasn't received. Retry the operation." unless system('tar', '-C', staging, '-xSf', '-')

          is_one_disk = Dir.children(staging) == [@image.name] && File.file?(file)
          raise Error, "The host's archive is refused, because it isn't one disk. Inspect the host." unless is_one_disk

          Confinement::Delivery.check(staging)
          File.rename(file, @image.path)
        end
      end
    end
  end
end
