module Configuration
  # A shell file, as a map from each variable to its unexpanded value and its export flag. The file is never run.
  module ShellFile
    WORD = /
      (?<group>\((?:\g<part>|[^()])*+\)|\$\{(?:\g<part>|[^}])*+\}){0}
      (?<part>\\.|'[^']*'|`[^`]*`|"(?:\\.|\$(?=\()\g<group>|[^"])*+"|\g<group>){0}
      (?:\g<part>|[^\s;])+
    /mx
    TOKEN = /(?<token>\#[^\n]*|[;\n]|#{WORD})/
    NESTING = { 'if' => 1, 'case' => 1, 'do' => 1, '{' => 1, 'fi' => -1, 'esac' => -1, 'done' => -1, '}' => -1 }.freeze
    # The key for everything but unconditional assignments.
    COMMANDS = 'a command'.freeze

    class << self
      def parse(text)
        depth = 0
        split_statements(text).each_with_object({ COMMANDS => [] }) do |words, content|
          if depth.zero? && words.first.match?(/\A(export\z|\w+=)/)
            assign(content, words)
          else
            content[COMMANDS] << words
            depth += count_nesting(words)
          end
        end
      end

      # Returns the content that the entries should produce.
      def predict(content, entries, _actual)
        entries.each do |entry|
          name = entry.path.last
          entry.action == 'rm' ? content.delete(name) : assign(content, split_statements("#{name}=#{entry.value}").first)
        end
        content
      end

      private

      def split_statements(text)
        tokens = text.scan(TOKEN).map(&:first).grep_v(/\A(#|\\\n\z)/)
        tokens.chunk { |token| token.match?(/\A[;\n]\z/) ? :_separator : true }.map(&:last)
      end

      def count_nesting(words)
        keywords = words.select.with_index do |word, index|
          index.zero? || word == '{' || words[index - 1].match?(/\A(then|else|do|\{|&&|\|\||[^(]*\))\z/)
        end
        keywords.sum { |word| NESTING.fetch(word, 0) }
      end

      def assign(content, words)
        exported = words.first == 'export'
        words.drop(exported ? 1 : 0).each do |word|
          name, value = word.split('=', 2)
          next content[COMMANDS] << word unless name.match?(/\A\w+\z/) && (value || exported)

          previous_value, was_exported = content[name]
          content[name] = [value || previous_value, exported || was_exported]
        end
      end
    end
  end
end
