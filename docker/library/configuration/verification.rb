require_relative 'entry'
require_relative 'oned_file'
require_relative 'shell_file'
require_relative 'yaml_file'

module Configuration
  # Compares each file that the user's settings change with its original plus the entries. Uses neither onecfg nor Augeas.
  module Verification
    # components/configuration/encoding.ts has the same patterns.
    ONED_FILES = %r{\A/etc/one/(oned|monitord|sched|schedulers/rank|vmm_exec/vmm_exec_[a-z]+)\.conf\z}
    SHELL_FILES = %r{/(defaultrc|guacd|hmrc|kvmrc|sshrc|tmrc|vmm_execrc|(ceph|datastore|fs|fs_lvm|http)\.conf)\z}
    # onecfg patches these files with a diff, not by key.
    TEXT_FILES = %r{/vmm/lxc/profiles/}

    class << self
      # Returns the line number of the user's closest entry and the first unexpected difference, or nil. `original` and `result` are
      # root directories, and the first `built_in` lines are the image's. The message has no values, which may be secret.
      # Yields the same for a side effect that onecfg has on any such YAML file, which existing deployments may rely on.
      def check(entries, built_in, original, result)
        entries.group_by(&:file).each do |file, changes|
          custom = changes.select { |entry| entry.number > built_in }
          next if custom.empty? || TEXT_FILES.match?(file)

          entry, message, is_side_effect = check_file(file, changes, custom, [original, result])
          next unless entry

          difference = [entry.number - built_in, message]
          return difference unless is_side_effect

          yield difference if block_given?
        end
        nil
      end

      private

      # Returns nil, or the closest of the `custom` entries, a message, and whether the difference is only a side effect.
      def check_file(file, changes, custom, roots)
        format = select_format(file)
        texts = roots.map { |root| File.read(root + file, mode: 'r:BOM|UTF-8').scrub }
        path = compare(format, changes, texts)
        return unless path

        entry = custom.max_by { |each| [each.path.zip(path).take_while { |a, b| a == b }.size, each.number] }
        is_side_effect = format.is_a?(YamlFile) && format.rewritten?(changes, *texts)
        [entry, "onecfg's result differs from the original file plus the settings, at #{path.join('/')}", is_side_effect]
      rescue ArgumentError, Psych::Exception
        [custom.last, 'onecfg writes a file with invalid syntax', false]
      end

      def compare(format, entries, texts)
        original, actual = texts.map { |text| format.parse(text) }
        find_difference(format.predict(original, entries, actual), actual)
      end

      def select_format(file)
        return OnedFile if ONED_FILES.match?(file)

        SHELL_FILES.match?(file) ? ShellFile : YamlFile.new(file)
      end

      def find_difference(expected, actual)
        return if expected == actual
        return [] unless expected.is_a?(Hash) && actual.is_a?(Hash)

        key = (expected.keys | actual.keys).find { |name| expected.slice(name) != actual.slice(name) }
        [key.is_a?(Symbol) ? ":#{key}" : key.to_s, *find_difference(expected[key], actual[key])]
      end
    end
  end
end

if $PROGRAM_NAME == __FILE__
  lines, built_in, *roots = ARGV
  entries = Configuration::Entry.read_all(lines)
  difference = Configuration::Verification.check(entries, Integer(built_in), *roots) { |effect| puts ['side-effect', *effect].join(' ') }
  puts ['difference', *difference].join(' ') if difference
end
