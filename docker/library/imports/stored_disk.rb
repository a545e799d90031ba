require 'shellwords'
require_relative '../runtime/command'
require_relative 'header'

module Imports
  # A raw disk that a guest may have written. Some scripts let `qemu-img` guess its format, which the guest then decides.
  module StoredDisk
    class << self
      # @param file [String] an image's source
      # @param datastore [Nokogiri::XML::Element] only its bridges may have mounted it
      # @return [Symbol, nil] as Header.find_reference
      # @raise [Problem]
      def find_image_reference(file, datastore)
        bridges = datastore.at_xpath('TEMPLATE/BRIDGE_LIST')&.text.to_s.split
        return unless file.start_with?('/')
        return (Header.find_reference(File.binread(file, Header::BYTES).to_s) if File.file?(file)) if bridges.empty?

        head = bridges.lazy.filter_map { |host| try_head(host, file) }.first
        Header.find_reference(head || raise(Problem, "#{file} can't be read on any host of its datastore's BRIDGE_LIST"))
      end

      # @param host [String]
      # @param file [String] a VM's disk, which on some storage is no file
      # @return [Symbol, nil] as Header.find_reference
      # @raise [Problem]
      def find_reference(host, file) = read_head(host, file)&.then { |head| Header.find_reference(head) }

      private

      def try_head(host, file)
        read_head(host, file)
      rescue Problem
        nil
      end

      # Uses the drivers' shared connection.
      def read_head(host, file)
        command = "set -o pipefail; [ -e #{file.shellescape} ] || exit 3; head -c #{Header::BYTES} #{file.shellescape} | base64"
        result = Command.run('ssh', '-o', 'BatchMode=yes', host, command, silence: Command::SILENCE)
        return if result.code == 3

        result.success? ? result.out.unpack1('m') : raise(Problem, "#{file} can't be read on #{host}: #{result.reason}")
      end
    end
  end
end
