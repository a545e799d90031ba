require 'base64'
require 'nokogiri'
require 'tempfile'
require_relative 'datastore'
require_relative 'machine'
require_relative 'saved_disk'

module VmBackup
  # Content of a virtual machine's backup: OpenNebula's description of the machine, and its disks.
  class SavedMachine
    # Such as disk.0.3. On Ceph, chains that OpenNebula 7.0 began have disk.0.rbd2, and then disk.0.3.rbdiff.
    DISK = %r{/disk\.(\d+)\.(?:\w+|\d+\.rbdiff)\z}.freeze
    TPM = %r{/disk\.tpm\.0\z}.freeze
    DESCRIPTION = %r{/vm\.xml\z}.freeze

    def self.of(cloud, backup)
      repository = cloud.copies ? cloud.copies.repository : Datastore.repository(cloud, backup.datastore, backup.repository)
      new(repository, backup.snapshots)
    end

    # The last snapshot is the wanted one, and those before it are what it builds on.
    def initialize(repository, snapshots)
      @repository = repository
      @parts = snapshots.map { |snapshot| list(snapshot) }
    end

    # The first disk first.
    def disks
      numbers = @parts.last.filter_map { |part| part.path[DISK, 1]&.to_i }.sort
      numbers.map { |number| SavedDisk.new(@repository, number, parts_of(number)) }
    end

    def disk(number)
      disks.find { |one| one.number == number } || raise(Problem, "this backup has no disk #{number}; it has #{disks.map(&:number).join(', ')}")
    end

    # Description of the machine, as `onevm show --xml` prints it.
    def description
      part = @parts.last.find { |one| DESCRIPTION.match?(one.path) }
      raise Problem, 'the backup has no VM definition' if part.nil?

      Nokogiri::XML(Base64.decode64(read(part)), &:huge).root
    end

    # The number that each disk's image had, by the disk's number.
    def images
      Machine.images(description)
    end

    # Content of its TPM; nil if it has none.
    def tpm
      part = @parts.last.find { |one| TPM.match?(one.path) }
      part && Base64.strict_encode64(read(part))
    end

    private

    def list(snapshot)
      found = @repository.must("the backup can't be read", 'ls', '--json', snapshot, lock: false)
      raise Problem, "the backup can't be read: restic lists no files in it" if found.out.strip.empty?

      nodes = found.out.lines.map { |line| JSON.parse(line) }.select { |node| node['type'] == 'file' }
      nodes.map { |node| SavedDisk::Part.new(snapshot, *node.values_at('path', 'size')) }
    end

    def parts_of(number)
      found = @parts.map { |parts| parts.find { |part| part.path[DISK, 1]&.to_i == number } }.drop_while(&:nil?)
      # Each increment has only what has changed since the one before.
      raise Problem, "disk #{number} of the backup can't be read: one of its increments is missing" if found.include?(nil)

      found
    end

    def read(part)
      Tempfile.create('part') do |file|
        found = @repository.stream('dump', part.snapshot, part.path, output: file.path)
        raise Problem, "the backup can't be read: #{found.reason}" unless found.success?
        raise Problem, "the backup can't be read: #{part.path} is incomplete" if File.size(file.path) != part.size

        File.binread(file.path)
      end
    end
  end
end
