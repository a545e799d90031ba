require 'base64'
require 'rubygems/package'
require 'stringio'
require 'zlib'
require_relative '../runtime/command'
require_relative 'machine_template'

module VmBackup
  # What the UEFI firmware of a machine has noted, such as where its system is. OpenNebula saves no file with that. But it saves its description
  # of the machine, so a note there is in each backup.
  module Nvram
    NOTE = 'UEFI_NVRAM'.freeze
    # A file that is mostly empty, and packed. Larger ones would slow OpenNebula down.
    PACKED, LARGEST = 65_536, 16 << 20
    READ = <<~'BASH'.freeze
      for place; do
        for file in /var/lib/one/datastores/"$place"/*_VARS.fd; do
          [ ! -f "$file" ] || echo "$place $(gzip -9n <"$file" | base64 -w 0)"
        done
      done
    BASH

    class << self
      # Notes it for the backups of these machines. Without it, a restore says what is missing.
      def note(cloud, machines)
        groups = machines.select(&:uefi?).group_by(&:host).reject { |host, _| host.nil? }
        Command.parallel(groups.to_a) do |host, own|
          done = Command.ssh(host, 'bash', '-s', '--', *own.map(&:place), input: READ, tries: 1)
          raise Problem, done.reason unless done.success?

          found = done.out.lines.map(&:split).select { |line| line.size == 2 }.to_h
          own.each { |machine| write(cloud, machine, found[machine.place]) }
        rescue Problem => e
          puts "the UEFI firmware settings of VMs on #{host} can't be saved: #{e.message}"
        end
      end

      # The files with which a restored machine begins, as OpenNebula's driver unpacks them into its folder on a host. TPM is what a backup has of its
      # TPM, packed in the same way. Nil if there is neither.
      def files(packed, name, tpm)
        text = packed.to_s.empty? || name.include?('/') ? nil : unpack(packed)
        return tpm if text.nil?

        Base64.strict_encode64(Zlib.gzip(archive(tpm) { |tar| tar.add_file_simple("#{name}_VARS.fd", 0o644, text.bytesize) { |file| file.write(text) } }))
      end

      private

      def write(cloud, machine, packed)
        return puts "the UEFI variables of #{machine} are too large to be saved with its backup" if packed && packed.size > PACKED

        cloud.update('vm', machine.id, NOTE => packed) if packed && packed != machine.text("USER_TEMPLATE/#{NOTE}")
      end

      # Its owner may have written something else there.
      def unpack(packed)
        text = Zlib::GzipReader.new(StringIO.new(Base64.decode64(packed))).read(LARGEST + 1)
        text unless text.nil? || text.bytesize > LARGEST
      rescue Zlib::Error
        nil
      end

      def archive(tpm)
        output = StringIO.new(+''.b)
        Gem::Package::TarWriter.new(output) do |tar|
          copy(tpm, tar) if tpm
          yield tar
        end
        output.string
      end

      def copy(tpm, tar)
        Gem::Package::TarReader.new(StringIO.new(Zlib.gunzip(Base64.decode64(tpm)))).each do |entry|
          entry.directory? ? tar.mkdir(entry.full_name, entry.header.mode) : tar.add_file_simple(entry.full_name, entry.header.mode, entry.header.size) { |file| file.write(entry.read.to_s) }
        end
      end
    end
  end
end
