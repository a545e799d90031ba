require 'strscan'
require_relative 'message'

module Monitoring
  # Reads and writes OpenNebula's template syntax. A template is a list of [NAME, value] pairs, and a vector's value is a Hash.
  # Reports are always written again, so that oned can't read an attribute that this parser took for text.
  module Template
    BLANKS = /(?:\s++|#[^\n]*+)*+/
    ASSIGNMENT = /(\w++)[ \t]*+=[ \t]*+/
    QUOTED = /"((?:[^"\\]++|\\"?)*)"/
    BARE = /[^=#\s,\[\]]++/
    # XML forbids these characters. Unlike `gsub`, `tr` takes no longer for a text that is full of them.
    UNSAFE = "\x00-\x08\x0B-\x1F\x7F-\u009F\uFFFE\uFFFF".freeze
    # Every byte outside of words, blanks and Base64. Each may start an attribute, a comment, an escape or a replacement, which takes
    # a thousand times the work of another byte.
    SPECIAL = "^A-Za-z0-9+/ \n_.:,-".freeze

    class << self
      def parse(text, max_special: Float::INFINITY)
        raise Rejection.new(:oversized, "the payload has more than #{max_special} special characters") if text.b.count(SPECIAL) > max_special

        scanner = StringScanner.new(sanitize(text))
        attributes = []
        attributes << read_attribute(scanner) while scanner.skip(BLANKS) && !scanner.eos?
        attributes
      end

      def format(attributes)
        attributes.map do |name, value|
          next "#{name}=#{quote(value)}\n" unless value.is_a?(Hash)

          "#{name}=[#{value.map { |key, text| "#{key}=#{quote(text)}" }.join(',')}]\n"
        end.join
      end

      # Returns valid UTF-8 that can't control a terminal or end a CDATA section, in which oned stores values without escaping them.
      def sanitize(bytes)
        bytes.dup.force_encoding(Encoding::UTF_8).scrub('?').tr(UNSAFE, ' ').gsub(']]>', ']] ')
      end

      private

      def read_attribute(scanner)
        # Ruby would let the threads of other hosts wait for 100 ms at a time.
        Thread.pass
        name = read_name(scanner)
        return [name, ''] if scanner.eos? || scanner.skip(/\n/)

        [name, scanner.skip(/\[/) ? read_vector(scanner) : read_value(scanner)]
      end

      def read_vector(scanner)
        vector = {}
        until scanner.skip(BLANKS) && scanner.skip(/\]/)
          reject(scanner, 'a comma') unless vector.empty? || (scanner.skip(/,/) && scanner.skip(BLANKS))
          # The name becomes an XML element.
          reject(scanner, 'a name') if scanner.match?(/\d/)
          name = read_name(scanner)
          value = read_value(scanner)
          vector[name] ||= value
        end
        vector
      end

      def read_name(scanner)
        scanner.skip(ASSIGNMENT) ? scanner[1].upcase : reject(scanner, 'NAME=')
      end

      def read_value(scanner)
        (scanner.skip(QUOTED) ? scanner[1] : scanner.scan(BARE) || reject(scanner, 'a value')).gsub('\\"', '"')
      end

      def reject(scanner, expected)
        raise Rejection.new(:malformed, "expected #{expected} at byte #{scanner.pos} of the payload")
      end

      # The syntax has no way to end a string in a backslash.
      def quote(text)
        %("#{text.gsub('"') { '\\"' }}#{' ' if text.end_with?('\\')}")
      end
    end
  end
end
