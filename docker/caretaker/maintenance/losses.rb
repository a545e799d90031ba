require_relative '../check/hypervisors'
require_relative '../check/owners'
require_relative '../check/unused'

module Maintenance
  # What migrations would delete. Drivers that copy a machine's folder to the other host empty its place there first.
  class Losses
    # The API is a Cloud.
    def initialize(cloud)
      @cloud, @known = cloud, {}
    end

    # Reasons by machine why they can't move from a host. MOVES has their new hosts. Each pair is looked at once.
    def of(host, moves)
      copied = moves.select { |machine, _| Check::Stores::COPYING.include?(machine.driver) }.to_h { |machine, target| [machine, [machine.id, target.name]] }
      new = copied.reject { |_, pair| @known.key?(pair) }
      folders = folders(host, new)
      new.each { |machine, pair| @known[pair] = reason(machine, host, pair.last, *folders.values_at(host, pair.last)) }
      told = copied.transform_values { |pair| @known[pair] }.compact
      # A host may answer later.
      new.each_value { |pair| @known.delete(pair) if folders[host].is_a?(String) || folders[pair.last].is_a?(String) }
      told
    end

    private

    # What these hosts have of the machines: folders by their places, or why a host doesn't say that.
    def folders(host, moves)
      places = moves.group_by { |_, (_, target)| target }.transform_values { |pairs| pairs.map { |machine, _| machine.place } }
      places[host] = places.values.flatten if places.any?
      places.keys.zip(Command.parallel(places.to_a) { |name, own| answer(name, own) }).to_h
    end

    def answer(name, places)
      Check::Hypervisors.answer(name, places).folders.to_a.to_h { |folder| [folder.place, folder] }
    rescue Problem => e
      e.message
    end

    def reason(machine, from, to, own, others)
      silent = [own, others].grep(String).first
      return "may lose its disks, because #{from} or #{to} didn't list its directories: #{silent}" if silent

      there, here = others[machine.place], own[machine.place]
      return if there.nil?
      return "would lose its disks: they exist only on #{to}, but OpenNebula expects them on #{from}" if here.nil?
      return shared(machine, from, to) if here.same?(there)

      doubt = doubt(there, to)
      "would delete the existing contents of #{machine.place} on #{to}: #{doubt}" if doubt
    end

    def shared(machine, from, to)
      "would lose its disks: #{from} and #{to} share the directory of datastore #{machine.datastore}, whose driver #{machine.driver} is for unshared storage"
    end

    # Nil for an old copy of the machine's own.
    def doubt(folder, host)
      item = Check::Unused::Item.new(host: host, kind: :folder, place: folder.place, day: folder.disks.filter_map(&:time).max)
      Check::Owners.new(@cloud, nil, []).doubt(item) if folder.disks.any?
    end
  end
end
