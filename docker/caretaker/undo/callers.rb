require 'fileutils'
require_relative 'kinds'

module Undo
  # Who has deleted or changed what, and from where. calls.c has noted the users, and the gate the addresses; here it is kept, a file for each day.
  # A file of another replica has its notes, kept ones and oned's own.
  class Callers
    NOTES = '/run/one/calls'.freeze
    CALL = /\A(?<time>\d+)\ Req:(?<request>\d+)\ UID:(?<user>\d+|-)\ (?:IP:(?:::ffff:)?(?<address>\S+)\ )?
            one\.(?<kind>\w+)\.(?<verb>\w+)\ invoked\W*(?<id>\d+)/x.freeze
    # Clients on the front-end itself, such as Sunstone or a gate.
    OWN = %w[- 127.0.0.1 ::1].freeze
    # Seconds by which a note may be later than the copy that lacks the object.
    SLACK = 2

    def initialize(folder, notes = NOTES)
      @folder, @notes = folder, notes
    end

    # Keeps what was noted since the last time. While the volume is full, that waits.
    def collect
      File.rename(@notes, "#{@notes}.#{Process.pid}") if File.exist?(@notes)
      # oned may be writing a line.
      sleep 0.01
      Dir.glob("#{@notes}.*").each do |taken|
        keep(File.foreach(taken).filter_map { |line| call(line) })
        File.delete(taken)
      end
    rescue SystemCallError
      nil
    end

    # The last call for an object until a time, as a hash; nil if there is none. VERBS are such as "delete".
    def last(kind, id, verbs, till = nil)
      found = calls["#{kind} #{id}"].to_a.select { |call| verbs.include?(call[:verb]) }
      gates, own = found.partition { |call| call[:user] == '-' }
      call = own.select { |note| till.nil? || note[:time] <= till + SLACK }.last or return
      addresses = gates.select { |note| note[:verb] == call[:verb] && (note[:time] - call[:time]).between?(0, SLACK) }.map { |note| note[:address] }
      addresses.uniq.one? ? call.merge(address: addresses.first) : call
    end

    # Forgets days that are older than this time.
    def forget(time)
      Dir.glob("#{@folder}/calls-*").each { |file| File.delete(file) if File.basename(file) < name(time) }
    end

    private

    def known
      @known ||= KINDS.map(&:call) + ['acl']
    end

    def call(line)
      found = line.scrub.match(CALL)
      found if found && known.include?(found[:kind])
    end

    def written(call)
      "#{call[:time]} #{call[:user]} #{call[:address] || '-'} #{call[:kind]} #{call[:verb]} #{call[:id]}\n"
    end

    def name(time)
      "calls-#{time.utc.strftime('%F')}"
    end

    def keep(found)
      FileUtils.mkdir_p(@folder, mode: 0o700)
      found.group_by { |call| name(Time.at(call[:time].to_i)) }.each do |file, some|
        File.write("#{@folder}/#{file}", some.map { |call| written(call) }.join, mode: 'a', perm: 0o600)
      end
    end

    def calls
      @calls ||= lines.filter_map { |line| parsed(line) }.sort_by.with_index { |call, index| [call[:time], index] }.group_by { |call| call[:object] }
    end

    def lines
      Dir.glob("#{@folder}/{calls,of}-*").sort.flat_map { |file| File.readlines(file) }.map { |line| call(line)&.then { |found| written(found) } || line }
    end

    def parsed(line)
      time, user, address, kind, verb, id = line.split
      { time: time.to_i, user: user, address: (address unless OWN.include?(address)), verb: verb, object: "#{kind} #{id}" } if id
    end
  end
end
