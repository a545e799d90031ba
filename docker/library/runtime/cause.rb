require 'json'
require_relative 'advice'

# Finds the cause of a failure in what a program has written. For the shell: `cause.rb FILE`.
module Cause
  # The first line of a Ruby trace: file, line and method, then the error.
  TRACE = /\A\S+:\d+:in [`'][^']*': (.+)\z/.freeze
  # Node writes its version below a trace.
  NODE, NODE_ERROR = /\ANode\.js v/.freeze, /\A([A-Za-z]*Error\b.*: .+)\z/.freeze
  # Below the cause, restic may ask a question.
  RESTIC = /\AFatal: (.+)\z/.freeze
  AS_JSON = /^\{"message_type":"(?:exit_)?error".*\}$/.freeze
  # It tries again for minutes, and is ended then.
  ENDED, TRIED = /context canceled|signal interrupt received|create lock in backend\z/.freeze, / returned error, retrying after [^:]+: (.+)\z/.freeze
  # Functions and lines of a trace in Go, which stand below the error.
  GO_TRACE = %r{\A(?:(?:github\.com/|golang\.org/|runtime\.|main\.)\S+|\S+\.(?:go|s):\d+)\z}.freeze
  # Our scripts on hypervisors write each command before its output, and a cause that they know as the last line.
  COMMAND = /\A\+ /.freeze
  KNOWN = /\Afailed: (.+)\z/.freeze
  # A full or read-only disk is the cause, whatever else the program prints.
  FULL = /No space left on device|Read-only file system|Disk quota exceeded/i.freeze
  # rsync sums up last, too.
  SUMMARY = /\Arsync error: /.freeze
  # Package managers sum up at the end, and have the cause above that.
  PACKAGES = /\A(?:E|Error): ?(?!Sub-process )(.*)\z/.freeze
  # Seldom the cause, since a source that is broken is left out.
  SOURCE = /Failed to download metadata/.freeze
  PACKAGE = /\Adpkg: error processing (?:package|archive) (\S+)/.freeze

  class << self
    # In one line; nil if there is no text.
    def of(text)
      lines = text.gsub(AS_JSON) { |line| message(line) }.lines.map(&:strip).reject { |line| line.empty? || GO_TRACE.match?(line) }
      last = lines.rindex { |line| COMMAND.match?(line) }
      lines = lines.drop(last + 1) if last
      lines.last.to_s[KNOWN, 1] || named(lines) || (last && of_packages(lines)) ||
        (SUMMARY.match?(lines.last.to_s) ? lines.first : lines.last)
    end

    private

    def message(line)
      found = JSON.parse(line)
      found['message'] || (found['error']['message'] if found['error'].is_a?(Hash)) || line
    end

    # A cause that has a form of its own, wherever it stands.
    def named(lines)
      first(lines, TRACE) || (first(lines, NODE_ERROR) if NODE.match?(lines.last.to_s)) || of_restic(lines) || lines.grep(FULL).first
    end

    def first(lines, pattern)
      lines.filter_map { |line| line[pattern, 1] }.first
    end

    def of_restic(lines)
      fatal = first(lines, RESTIC) || lines.grep(ENDED).first or return
      fatal = lines.filter_map { |line| line[TRIED, 1] }.last || lines.grep(FULL).first || 'the repository server is not responding' if ENDED.match?(fatal)
      Advice.on(fatal, Advice::STORES) || fatal
    end

    # The last line of the package's own script is above the line that names the package.
    def of_packages(lines)
      index = lines.index { |line| PACKAGE.match?(line) }
      return of_manager(lines) if index.nil?

      above = index.zero? || lines[index - 1].start_with?('Setting up ', 'Unpacking ') ? lines[index + 1] : lines[index - 1]
      "#{lines[index][PACKAGE, 1]}: #{above}"
    end

    # dnf may write the cause below "Error:".
    def of_manager(lines)
      errors = lines.each_index.select { |index| PACKAGES.match?(lines[index]) }
      index = errors.find { |each| !SOURCE.match?(lines[each]) } || errors.first or return
      text = lines[index][PACKAGES, 1]
      text.empty? || text.end_with?(':') ? "#{text} #{lines[index + 1, 2].join(' ')}".strip : text
    end
  end
end

if $PROGRAM_NAME == __FILE__
  log = ARGV.fetch(0)
  puts (File.exist?(log) && Cause.of(File.read(log, encoding: 'UTF-8').scrub)) || 'nothing'
end
