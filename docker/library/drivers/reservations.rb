require 'digest'
require 'fileutils'
require 'tmpdir'

module Drivers
  # The space that running copies need on a file system. All drivers run in one container, where each reservation is a locked file, which
  # counts until its process exits.
  class Reservations
    def initialize(file_system)
      @directory = "#{Dir.tmpdir}/one-reservations/#{Digest::SHA256.hexdigest(file_system)}"
      FileUtils.mkdir_p(@directory)
    end

    # Yields the bytes that other copies have reserved. If the block accepts them, returns a file that reserves these bytes until it is closed.
    def add(bytes)
      File.open(@directory) do |directory|
        directory.flock(File::LOCK_EX)
        accepted = yield sum
        create_reservation(bytes) if accepted
      end
    end

    private

    def create_reservation(bytes)
      file = File.open("#{@directory}/#{bytes}.#{Process.pid}", 'w')
      file.flock(File::LOCK_EX)
      file
    end

    def unlocked?(path) = File.open(path) { |file| file.flock(File::LOCK_SH | File::LOCK_NB) }

    def sum
      ended, running = Dir["#{@directory}/*"].partition { |path| unlocked?(path) }
      FileUtils.rm(ended)
      running.sum { |path| File.basename(path).to_i }
    end
  end
end
