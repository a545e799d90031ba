require 'json'
require 'shellwords'
require_relative '../runtime/command'
require_relative 'hypervisors'

module Check
  # Repairs of disks, by a script on their host.
  module HostRepair
    SCRIPT = "REPAIRS = true\n#{%w[probe folder_repair folder_moves deleted_disks].map { |name| File.read(File.join(__dir__, "#{name}.rb")) }.join}".freeze
    # Seconds in which a host may write nothing, since a large overlay takes long.
    SILENCE = 3600
    # Disks go through the front-end, since hosts don't always reach each other. A line for each 100 MB is a sign of life, since a copy takes hours.
    COPY = <<~'BASH'.freeze
      set -o pipefail
      options=(-o BatchMode=yes -o ConnectTimeout=10 -o ControlPath=none)
      ssh "${options[@]}" "$1" "tar -C ${5@Q}/$3 --checkpoint=10000 -Scf - $4" |
        ssh "${options[@]}" "$2" "mkdir -p ${5@Q}/$3 && cd ${5@Q}/$3 && rm -rf $4.copy && mkdir $4.copy &&
          { { tar --strip-components=1 -C $4.copy -Sxf - && sync; } || { rm -rf $4.copy; exit 1; }; }"
    BASH
    FOLDER = '/var/lib/one/datastores'.freeze

    class << self
      # Nil, or the reason why something couldn't be done.
      def ask(host, **request)
        reasons = reasons(host, **request)
        reasons.map { |place, reason| "#{host}: #{place}: #{reason}" }.join('; ') unless reasons.empty?
      rescue Problem => e
        "#{host}: #{e.message}"
      end

      # The same by folder.
      def reasons(host, silence: SILENCE, **request)
        JSON.parse(Hypervisors.run(host, SCRIPT, request, tries: 1, silence: silence)).to_h.transform_values(&:to_s)
      rescue JSON::ParserError, TypeError, NoMethodError
        raise Problem, "its response can't be parsed"
      end

      # Folders that belong to nobody.
      def move(items)
        reasons = items.group_by(&:host).map { |host, own| ask(host, move: own.map { |item| [item.place, [item.inode, item.changed]] }) }.compact
        reasons.join('; ') unless reasons.empty?
      end

      # Brings a machine's disks to another host. The old ones stay in a folder with a date. The block says why they aren't wanted any more.
      def copy(place, from, to, bytes)
        full = ask(to, room: [[place, bytes]]) and return full

        datastore, id = place.split('/')
        done = Command.run('bash', '-c', COPY, 'copy', from, to, datastore, id, FOLDER, silence: SILENCE)
        reason = done.success? ? yield : "its disks can't be copied from #{from} to #{to}: #{done.reason}"
        return ask(to, arrive: [[place]]) || ask(from, move: [[place]]) if reason.nil?

        ask(to, discard: [[place]])
        reason
      end
    end
  end
end
