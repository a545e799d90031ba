require 'open3'
require 'psych'

# The user's changes to OpenNebula's configuration.
module Configuration
  # Checks the syntax of the user's configuration files: syntax.rb SOURCE PACKAGED. Their relative paths are on stdin.
  # A file has the format of the packaged file that it replaces, or else the one that its name suggests.
  module Syntax
    class << self
      # Returns what is wrong with a file, or nil. The message never quotes the file, which may be secret.
      def check(file, packaged)
        return check_yaml(file) if file.end_with?('.yaml', '.yml') || yaml_map?(packaged)

        check_shell(file) if shell_variables?(packaged)
      end

      private

      def check_yaml(file)
        maps = Psych.parse_stream(File.read(file, encoding: 'UTF-8')).grep(Psych::Nodes::Mapping)
        key = maps.filter_map { |map| find_repeated_key(map) }.first if file.include?('/fireedge/')
        "isn't valid YAML: a key appears twice, at line #{key.start_line + 1}" if key
      rescue Psych::SyntaxError => e
        "isn't valid YAML: #{e.problem} at line #{e.line}, column #{e.column}"
      end

      # Ruby takes the last of two equal keys, and FireEdge ignores the whole file.
      def find_repeated_key(map)
        keys = map.children.each_slice(2).map(&:first).grep(Psych::Nodes::Scalar)
        (keys - keys.uniq(&:value)).first
      end

      def check_shell(file)
        output, status = Open3.capture2e('bash', '-n', file)
        "isn't a valid shell file: it has a syntax error at #{output[/line \d+/]}" unless status.success?
      end

      def yaml_map?(file)
        document = configuration?(file) && Psych.parse_file(file)
        document && document.root.is_a?(Psych::Nodes::Mapping)
      rescue Psych::SyntaxError
        false
      end

      def shell_variables?(file)
        configuration?(file) && File.foreach(file).any? { |line| line.match?(/\A#?(export )?[A-Z_]+=/) } && check_shell(file).nil?
      end

      def configuration?(file)
        File.file?(file) && file.match?(/(rc|\.conf)\z/)
      end
    end
  end
end

source, packaged = ARGV
$stdin.each_line(chomp: true) do |name|
  problem = Configuration::Syntax.check("#{source}/#{name}", "#{packaged}/#{name}") or next
  puts "#{name} #{problem}. Correct or remove it."
  exit(1)
end
