# Takes credentials out of a copy of OpenNebula's database, as text that people have there: passwords, tokens, secret keys, and scripts
# that may have some. `credentials.rb dump` reads a dump of a server. `credentials.rb rows` reads "TABLE|COLUMN|ROW|TEXT" of SQLite,
# with the text in hexadecimal digits, and prints the updates that it takes.
module Twin
  module Credentials
    NAME = /PASSW|PASSPHRASE|_PASS\b|SECRET|TOKEN|PRIVATE_KEY|ACCESS_KEY|API_KEY|CREDENTIAL|START_SCRIPT|USER_?DATA/in.freeze
    ELEMENT = %r{<(\w+)>(<!\[CDATA\[.*?\]\]>|[^<]*)</\1>}mn.freeze
    # Documents have JSON in their XML.
    PAIR = /("(\w+)"\s*:\s*")((?:[^"\\]|\\.)+)"/mn.freeze
    LOGIN = %r{(://[^\s/:@<"]*:)[^\s/@<"]+@}n.freeze
    # Not the hash of any password. The twin puts its own in the place of two of them.
    NOTHING = ('0' * 64).freeze
    SWITCH = /\A(?:<!\[CDATA\[)?(?:YES|NO)?(?:\]\]>)?\z/in.freeze

    LITERAL = /'(?:[^'\\]|\\.|'')*'/mn.freeze
    ESCAPES = { "\0" => '\0', "\n" => '\n', "\r" => '\r', "\x1A" => '\Z', "'" => "\\'", '"' => '\"', '\\' => '\\\\' }.freeze

    class << self
      def without(text)
        return text unless NAME.match?(text) || LOGIN.match?(text)

        text.gsub(ELEMENT) { |all| NAME.match?($1) && !SWITCH.match?($2) ? "<#{$1}>#{NOTHING}</#{$1}>" : all }
            .gsub(PAIR) { |all| NAME.match?($2) ? "#{$1}#{NOTHING}\"" : all }
            .gsub(LOGIN, "\\1#{NOTHING}@")
      end

      # Each row of a dump is in one line, and each text in quotes.
      def clean_line(line)
        line.gsub(LITERAL) do |literal|
          next literal unless NAME.match?(literal) || LOGIN.match?(literal)

          "'#{without(plain(literal[1..-2])).gsub(/[\0\n\r\x1A'"\\]/n, ESCAPES)}'"
        end
      end

      def clean_row(line)
        table, column, row, digits = line.chomp.split('|')
        text = [digits].pack('H*')
        clean = without(text)
        "UPDATE \"#{table}\" SET \"#{column}\" = CAST(X'#{clean.unpack1('H*')}' AS TEXT) WHERE rowid = #{row};" unless clean == text
      end

      private

      def plain(literal)
        literal.gsub(/\\(.)|''/mn) { $1 ? ESCAPES.key("\\#{$1}") || $1 : "'" }
      end
    end
  end
end

if $PROGRAM_NAME == __FILE__
  [$stdin, $stdout].each(&:binmode)
  case ARGV
  when ['dump'] then $stdin.each_line { |line| $stdout.write(Twin::Credentials.clean_line(line)) }
  when ['rows'] then $stdin.each_line { |line| (update = Twin::Credentials.clean_row(line)) && puts(update) }
  else abort 'expected `dump` or `rows`'
  end
end
