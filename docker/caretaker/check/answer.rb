require 'json'
require_relative '../runtime/command'

module Check
  # What a hypervisor says of itself, by probe.rb. Somebody else may have taken it over, so only numbers and plain paths count.
  class Answer
    class Unreadable < Problem; end

    # A virtual machine that QEMU or libvirt knows there. `process` is false where only libvirt does, and `domain` where only QEMU does.
    # HALTED is true if libvirt has paused it because it couldn't read or write its disk. EXPOSED is true if its console listens on every address.
    Sighting = Struct.new(:machine, :uuid, :state, :process, :domain, :files, :halted, :exposed, keyword_init: true) do
      # True if it does something. A migration that arrives, or didn't end, is paused.
      def active?
        state != :paused
      end

      # True if another machine has the number.
      def another?(machine)
        [uuid.to_s, machine.uuid].none?(&:empty?) && uuid.downcase != machine.uuid
      end

      # Files that it writes; nil if nobody may look.
      def written
        files&.select(&:writes)
      end
    end
    OpenFile = Struct.new(:path, :writes, :gone)
    Folder = Struct.new(:place, :inode, :born, :changed, :bytes, :disks, :kept, :overlays, keyword_init: true) do
      def machine
        place[/\d+\z/].to_i
      end

      def datastore
        place[/\A\d+/]
      end

      # True for one folder that two hosts share. Inodes may have another number on each.
      def same?(other)
        place == other.place && born == other.born
      end

      def disk(number)
        disks.find { |disk| disk.number == number }
      end
    end
    Disk = Struct.new(:number, :bytes, :time, :fraction, :chain, :missing, :snapshots, keyword_init: true) do
      # A device of LVM is only there while its machine is.
      def there?
        chain.any? || missing.to_s.start_with?('/dev/')
      end

      # True if it lacks no file on which it is based, either.
      def whole?
        there? && (missing.nil? || missing.start_with?('/dev/'))
      end

      # True for a copy that nobody has written to. What `tar` has copied lacks the fraction of the second.
      def same?(other)
        !other.nil? && bytes == other.bytes && time == other.time && (fraction == other.fraction || [fraction, other.fraction].include?(0))
      end
    end

    # A datastore, as a host sees it.
    Mount = Struct.new(:datastore, :inode, :first) do
      def same?(other)
        inode == other.inode || (!first.nil? && first == other.first)
      end
    end

    # An image's. OWN is 1 if nobody but the front-end can write there.
    StoredFile = Struct.new(:place, :inode, :bytes, :time, :own)

    VERSION = 1
    # Some file systems use all bits for inodes.
    LARGEST = 1 << 64
    PATH, PLACE = %r{\A[\w./ +:@%=,~-]{1,1000}\z}.freeze, %r{\A\d{1,9}/\d{1,10}\z}.freeze
    UUID, NAME = /\A[\h-]{0,40}\z/.freeze, /\A[\w.+-]{1,200}\z/.freeze
    # As libvirt numbers them. All others are off, or end.
    STATES = { 1 => :running, 2 => :running, 3 => :paused, 7 => :paused }.freeze
    OFF = 5
    # Libvirt's reason for a pause after a disk has failed.
    FAILED_DISK = 5

    attr_reader :sightings, :folders, :volumes, :images, :files, :open, :mounts, :confined, :overlays, :there, :tproxy, :identity, :keys

    def initialize(text)
      data = JSON.parse(text, max_nesting: 12)
      refuse unless data.is_a?(Hash) && data['version'] == VERSION
      @domains = data['domains'] && list(data['domains']).to_h { |id, state| [number(id), number(state)] }
      @halted = list(data['domains'] || []).select { |_, state, reason| STATES[state] == :paused && reason == FAILED_DISK }.map(&:first)
      @sightings = seen(list(data['processes']))
      # Simulated hypervisors have no disks.
      @folders = data['folders'] && list(data['folders']).map { |one| folder(one) }
      @volumes = data['volumes'] && list(data['volumes']).map { |group, name, size| [text(group, NAME), text(name, NAME), number(size)] }
      @images = list(data['images']).to_h { |pool, names| [text(pool, NAME), names && list(names).map { |name| text(name, NAME) }] }
      @files = list(data['files']).map { |place, *numbers| StoredFile.new(text(place, PATH), *numbers.first(4).map { |value| number(value) }) }
      @open = list(data['open'] || []).grep(PATH)
      @mounts = list(data['mounts'] || []).map { |name, *numbers| Mount.new(text(name, NAME), *numbers.first(2).map { |value| value && number(value) }) }
      @confined, @tproxy = data.values_at('confined', 'tproxy').map { |value| value == true }
      @identity = data['identity'] && text(data['identity'], NAME)
      @keys = list(data['keys'] || [])
      @overlays, @there = %w[overlays there].map { |key| list(data[key] || []).map { |place| text(place, PLACE) } }
    rescue JSON::ParserError, TypeError, NoMethodError
      refuse
    end

    # True if a machine is there, also a paused one, or one that libvirt has lost. Nil if nobody knows.
    def runs?(machine)
      return true if @sightings.any? { |one| one.machine == machine } || ![nil, OFF].include?(@domains.to_h[machine])

      @domains && false
    end

    private

    def refuse
      raise Unreadable, 'its response can\'t be parsed'
    end

    def list(value)
      value.is_a?(Array) ? value : refuse
    end

    def number(value)
      value.is_a?(Integer) && value.between?(0, LARGEST) ? value : refuse
    end

    def text(value, pattern)
      value.is_a?(String) && pattern.match?(value) ? value : refuse
    end

    def seen(processes)
      found = processes.map { |one| process(one) }
      rest = @domains.to_h.except(*found.map(&:machine)).select { |_, state| STATES.key?(state) }
      found + rest.map { |id, state| Sighting.new(machine: id, state: STATES[state], process: false, domain: true, halted: @halted.include?(id)) }
    end

    def process(one)
      id = number(one['machine'])
      # An arriving machine is paused until it is there, also for a libvirt that doesn't answer.
      state = STATES.fetch(@domains.to_h[id]) { one['arriving'] && @domains.nil? ? :paused : :running }
      files = one['files'] && list(one['files']).select { |path,| PATH.match?(path) }.map { |path, writes, gone| OpenFile.new(path, writes == true, gone == true) }
      Sighting.new(machine: id, uuid: text(one['uuid'], UUID), state: state, process: true, domain: @domains&.key?(id), files: files,
                   halted: @halted.include?(id), exposed: one['exposed'] == true)
    end

    def folder(one)
      numbers = %w[inode born changed bytes].to_h { |key| [key.to_sym, number(one[key] || 0)] }
      kept = list(one['kept']).map { |name| text(name, NAME) }
      Folder.new(place: text(one['place'], PLACE), **numbers, kept: kept, overlays: list(one['overlays']).map { |each| number(each) },
                 disks: list(one['disks']).map { |disk| disk(disk) })
    end

    def disk(one)
      bytes, time, fraction = one.values_at('bytes', 'time', 'fraction').map { |value| value && number(value) }
      # A path that nobody would have is no path.
      chain = list(one['chain']).grep(PATH)
      missing = one['missing'] && (PATH.match?(one['missing']) ? one['missing'] : '/(a strange name)')
      snapshots = list(one['snapshots']).map { |each| number(each) }
      Disk.new(number: number(one['number']), bytes: bytes, time: time, fraction: fraction, chain: chain, missing: missing, snapshots: snapshots)
    end
  end
end
