require 'digest'
require 'fileutils'
require 'json'
require 'time'
require 'zlib'
require_relative 'callers'
require_relative '../runtime/reality'

module Undo
  # What the tables held, on the data volume. A file has all rows, or those that differ from the file before it: `null` for one that is gone.
  class Memory
    FOLDER = '/var/lib/one/undo'.freeze
    # Weeks after which a day is forgotten.
    WEEKS = 4
    WEEK = 7 * 86_400
    # There are no earlier copies. A clock that says so is wrong, such as that of a machine that has just started.
    BEGINNING = Time.utc(2026)
    # Marks of another kind can't be compared.
    MARKS = 'lines'.freeze

    attr_reader :callers

    def initialize(folder = FOLDER)
      @folder, @callers = folder, Callers.new(folder)
    end

    def remember(database, &block)
      @callers.collect
      add(database, &block)
    end

    # Adds what has changed. A day begins with all rows, and so does a database that was restored: its numbers may mean other objects.
    # Yields each user and group that has come back in the master of the federation.
    def add(database, time = Time.now, &block)
      raise Problem, "the system date is #{time.utc.strftime('%F')}: correct the clock" if time < BEGINNING

      FileUtils.mkdir_p(@folder, mode: 0o700)
      # Who brings something back makes a copy too.
      File.open("#{@folder}/lock", File::RDWR | File::CREAT, 0o600) do |lock|
        lock.flock(File::LOCK_EX)
        add_changes(database, time, &block)
      end
    rescue SystemCallError => e
      raise Problem, "the database can't be copied to #{@folder}: #{e.message}"
    end

    # Times of all copies, without those of a database that a restore has replaced. Gaps are ranges of seconds, as Reality has them.
    def files(gaps = [])
      Dir.glob("#{@folder}/*.json.gz").map { |file| [seconds(file), file] }.sort.reject { |time, _| gaps.any? { |gap| gap.cover?(time) } }
    end

    # Yields the time and the changes of each copy that is needed to know the tables since then: the first one is whole.
    def each_since(time, gaps = [])
      files = files(gaps)
      first = files.rindex { |at, file| whole?(file) && at <= time } || files.index { |_, file| whole?(file) } || files.size
      files.drop(first).each { |at, file| yield(at, read(file), whole?(file)) }
    end

    private

    def add_changes(database, time, &block)
      tables = database.all(TABLES)
      marks = tables.transform_values { |rows| rows.transform_values { |line| Digest::MD5.base64digest(line) } }
      state = { 'restored' => restored(database), 'day' => time.utc.strftime('%F'), 'marks' => MARKS }
      last = newest
      returned(marks, last['marks']).each(&block) if last && block
      whole = last.nil? || last['state'] != state
      changes = whole ? tables : tables.to_h { |table, rows| [table, changed(rows, marks[table], last['marks'][table] || {})] }
      changes = changes.reject { |_, rows| rows.empty? }
      return if changes.empty?

      changes = changes.to_h { |table, rows| [table, rows.transform_values { |line| line && database.row(table, line) }] }
      straighten((time.to_f * 1000).to_i)
      write("#{(time.to_f * 1000).to_i}#{'-whole' if whole}.json.gz", changes)
      write('newest.gz', 'state' => state, 'marks' => marks)
      forget(time) if whole
    end

    def restored(database)
      body = database.rows('cluster_pool', "oid = #{Reality::CLUSTER}").first.to_h['body'].to_s
      body.scan(%r{<(?:#{Reality::MARK}|#{Reality::GAPS})>.*?</}o).join
    end

    # Their quotas stay in the other zones, where nothing is counted until they are back.
    def returned(marks, former)
      %w[user group].flat_map do |name|
        new = marks["#{name}_pool"].keys - (former["#{name}_pool"] || {}).keys
        (new & (former["#{name}_quotas"] || {}).keys).map { |id| [name, id] }
      end
    end

    def changed(rows, marks, former)
      new = rows.reject { |id, _| former[id] == marks[id] }
      new.merge((former.keys - rows.keys).to_h { |id| [id, nil] })
    end

    # While the clock was ahead, copies got times that are still to come. They keep their order, and end just before this moment.
    def straighten(now)
      late = files.map(&:last).select { |file| File.basename(file).to_i >= now }
      late.each.with_index(now - late.size) { |file, time| File.rename(file, "#{@folder}/#{File.basename(file).sub(/\A\d+/, time.to_s)}") }
    end

    def seconds(file)
      File.basename(file).to_i / 1000.0
    end

    def whole?(file)
      file.include?('-whole.')
    end

    # A file that a full volume or a power cut has spoiled is as if it weren't there.
    def read(file)
      JSON.parse(Zlib::GzipReader.open(file, &:read))
    rescue Zlib::Error, JSON::ParserError, Errno::ENOENT
      nil
    end

    def newest
      read("#{@folder}/newest.gz")
    end

    # Others never see half of it.
    def write(name, content)
      new = "#{@folder}/#{name}.new"
      File.open(new, File::WRONLY | File::CREAT | File::TRUNC | File::BINARY, 0o600) do |file|
        file.write(Zlib.gzip(JSON.generate(content)))
        file.fsync
      end
      File.rename(new, "#{@folder}/#{name}")
    end

    # Days that are older, but for the last of them: it is what the next ones begin with. The clock may be ahead, so as many days stay as there
    # are in these weeks.
    def forget(time)
      days = files.select { |_, file| whole?(file) }
      first = [days.rindex { |at, _| at < time.to_f - (WEEKS * WEEK) } || 0, days.size - (WEEKS * 7) - 1].min
      return unless first.positive?

      files.take_while { |file| file != days[first] }.each { |_, file| File.delete(file) }
      @callers.forget(Time.at(days[first].first))
    end
  end
end
