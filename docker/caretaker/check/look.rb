require 'set'
require_relative '../runtime/clock'
require_relative '../runtime/cloud'
require_relative '../runtime/reality'
require_relative 'addresses'
require_relative 'disks'
require_relative 'duplicates'
require_relative 'exposures'
require_relative 'foreign_files'
require_relative 'forgeries'
require_relative 'hypervisors'
require_relative 'images'
require_relative 'interruptions'
require_relative 'leases'
require_relative 'machine'
require_relative 'mounts'
require_relative 'next_start'
require_relative 'overlays'
require_relative 'owners'
require_relative 'picture'
require_relative 'private_keys'
require_relative 'refusals'
require_relative 'running'
require_relative 'stalled_placement'
require_relative 'stores'
require_relative 'summary'
require_relative 'unused'
require_relative 'volumes'
require_relative 'writers'

module Check
  # Compares the database with the hypervisors. On a busy cloud, much changes while they answer, so it looks again at what it found, and only
  # what stays is a finding.
  class Look
    include Clock

    # Seconds between the looks.
    PAUSE = 3
    RULES = [Running, Writers, Mounts, Disks, NextStart, Volumes, Overlays, Images, ForeignFiles, Leases, Unused, Addresses, Interruptions].freeze

    # RESTORED is the reason why the database may lack what there is; nil after a comparison with all hypervisors.
    attr_reader :findings, :seconds, :picture, :restored, :stores

    def initialize(cloud, pause: PAUSE)
      @cloud, @pause, @began, @restored = cloud, pause, now, Reality.unknown(cloud)
      @stores = Stores.new(cloud)
      @hypervisors = Hypervisors.new(cloud, @stores)
      first = compare(@hypervisors.names)
      @findings = first.empty? ? [] : confirm(first)
      @seconds = (now - @began).round(1)
    end

    # A new one.
    def again
      Look.new(@cloud, pause: @pause)
    end

    # Of disks that no machine uses.
    def owners
      Owners.new(@cloud, @restored, @picture.strangers.sort.map { |id| "one-#{id}" }, @stores.mounted)
    end

    private

    def confirm(first)
      sleep @pause
      # What changed its place meanwhile is on a host that these two looks have to ask as well.
      hosts = first.flat_map { |finding| [*finding.hosts, *places(finding)] }.uniq
      known = first.to_h { |finding| [finding.id, finding.hosts.sort] }
      stayed = compare(hosts, first.filter_map { |finding| finding.machine&.id }).select { |finding| known[finding.id] == finding.hosts.sort }
      Summary.new(owners, @restored).of(stayed).sort
    end

    # Hosts that have, or had, something of the finding's machine.
    def places(finding)
      id = finding.machine&.id or return []
      [*@picture.sightings(id).keys, *@picture.folders(id).keys.map(&:first), finding.machine.host_name]
    end

    # Asks hosts, and those of some machines. Of the others, the former answers count.
    def compare(hosts, ids = [])
      before = records
      asked = @hypervisors.ask(before.values, hosts | before.values_at(*ids).compact.map(&:host_name))
      answers = { **@picture&.answers.to_h, **asked }.except(*@hypervisors.silent.keys)
      @stores.refresh
      after = marks
      settled = before.select { |id, machine| !machine.busy? && after[id] == machine.mark }.keys.to_set
      duplicates = Duplicates.new(answers)
      silent = @hypervisors.silent.merge(duplicates.reasons)
      @picture = Picture.new(before, answers.except(*silent.keys), silent, settled, (after.keys - before.keys).to_set)
      [*RULES.map { |rule| rule.new(@picture, @stores) }, Forgeries.new(@picture, @cloud), Refusals.new(@picture, @cloud), duplicates,
       Exposures.new(@picture, @cloud), PrivateKeys.new(answers), StalledPlacement.new(@cloud)].flat_map(&:findings)
    end

    def records
      Machine.all(@cloud, shared: @stores.shared).to_h { |machine| [machine.id, machine] }
    end

    # By the short list, since the other one takes long.
    def marks
      @cloud.everybodys('vm', Cloud::ALL).map { |element| Machine.new(element) }.to_h { |machine| [machine.id, machine.mark] }
    end
  end
end
