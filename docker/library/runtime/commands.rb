require 'json'
require 'optparse'
require_relative 'program'

# Commands of a folder: its class `Task` is one of these. Each is declared where its work is: its words, what it does and its options, and then
# a method of its name.
class Commands
  # By the words that stand for them. Others are texts.
  TYPES = { 'NUMBER' => Integer, 'BYTES' => Integer, 'IDS' => Array }.freeze

  Declared = Struct.new(:words, :help, :options) do
    # Numbers of words that may follow. "MACHINE [TIME]" is one or two, and "[HOST...]" any number.
    def sizes
      places = words.split.drop(1)
      places.count { |place| !place.start_with?('[') }..(places.size unless words.include?('...'))
    end

    def lines
      [[words, help], *options.map { |option, text| ["  #{option}", text] }].map { |pair| format('%-27s %s', *pair).rstrip }
    end

    # Takes the options out of the words.
    def parse(given)
      found = {}
      parser = OptionParser.new { |all| options.each_key { |option| all.on(option, *TYPES[option.split.last]) } }
      # Without options, a word may begin with a dash.
      left = options.empty? ? given : parser.parse(given, into: found)
      [left, found.transform_keys { |key| key.to_s.tr('-', '_').to_sym }]
    end
  end

  class << self
    def declared
      @declared ||= {}
    end

    # command 'restore MACHINE [TIME]', 'what it does', '--disk NUMBER' => 'what that changes'
    def command(words, help, options = {})
      declared[words.split.first] = Declared.new(words, help, options)
    end

    def usage
      declared.values.flat_map(&:lines).join("\n")
    end

    # Runs what somebody has typed.
    def start(words)
      Program.run { finish(new.call(*words)) }
    end

    private

    # A command returns what it answers in JSON, or false if it has failed and said why.
    def finish(answer)
      puts JSON.generate(answer) if answer.is_a?(Hash) || answer.is_a?(Array)
      exit(1) if answer == false
    end
  end

  def call(name = nil, *given)
    declared = self.class.declared[name] or raise Problem, "unknown command '#{[name, *given].join(' ')}'. Usage:\n#{self.class.usage}"
    words, options = declared.parse(given)
    raise Problem, "invalid arguments for `#{name}`. Usage:\n#{self.class.usage}" unless declared.sizes.cover?(words.size)

    carry_out(name, words, options)
  rescue OptionParser::ParseError => e
    raise Problem, "#{e.message}:\n#{self.class.usage}"
  end

  private

  # A folder has here what all its commands need.
  def carry_out(name, words, options)
    send(name.tr('-', '_'), *words, **options)
  end
end
