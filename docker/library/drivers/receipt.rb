require 'json'

module Drivers
  # Records which files of which VM were last saved to an image. Without it, a deleted disk looks the same as a lost one.
  class Receipt
    RETENTION_DAYS = 90

    def initialize(image, owner)
      @image = image
      @owner = owner
      @directory = "#{image.directory}/.receipts"
      @path = "#{@directory}/#{image.name}"
    end

    # Whether all remaining files of the disk were saved, and haven't changed since.
    def cover?(files)
      return false unless @image.exist?(@path)

      saved = JSON.parse(@image.run('cat', @path))
      saved['owner'] == @owner && files.transform_values(&:to_a) <= saved['files']
    end

    def delete = @image.run('rm', '-f', @path)

    def write(files)
      @image.run('mkdir', '-p', @directory)
      @image.run('find', @directory, '-ignore_readdir_race', '-type', 'f', '-mtime', "+#{RETENTION_DAYS}", '-delete')
      @image.run('write_durably', @path, JSON.generate(owner: @owner, files: files.transform_values(&:to_a)))
    end
  end
end
