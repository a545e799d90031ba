require 'fileutils'
require_relative '../imports/download'
require_relative '../runtime/private_server'

module VmBackup
  # Gives OpenNebula a file by HTTP: its drivers refuse local files outside of a few folders.
  class DiskServer < PrivateServer
    # Runs the block with the server, while it serves the file.
    def self.offer(file)
      server = new(file)
      offer = Imports::Download.locate_offer(server.address)
      FileUtils.mkdir_p(File.dirname(offer))
      FileUtils.touch(offer)
      yield server
    ensure
      FileUtils.rm_f(offer) if offer
      server&.stop
    end

    def initialize(file)
      super() do |_, response|
        response['Content-Length'] = File.size(file)
        response['Content-Type'] = 'application/octet-stream'
        response.body = @sent = File.open(file, 'rb')
      end
    end

    # Bytes of the last answer that are on their way.
    def sent
      @sent.nil? || @sent.closed? ? 0 : @sent.pos
    rescue IOError
      0
    end
  end
end
