require 'strscan'

module Configuration
  # A file in the syntax of oned.conf, as a map from each key to all of its values. A value is a string or a block, which is such a map.
  module OnedFile
    SPACE = /(?:[\s,]|#.*)*/
    VALUE = /"(?:\\"|[^"])*"|[^\s=#,\[\]]+/
    LIST = /_ATTR(IBUTE)?\z/

    class << self
      def parse(text)
        parse_block(StringScanner.new(text), /\z/)
      end

      # Returns the content that the entries should produce. The result of an Augeas predicate, as in VM_MAD[1], comes from `actual`.
      def predict(content, entries, actual)
        selected = entries.select { |entry| entry.path.join.include?('[') }.map { |entry| entry.path.first[/\A\w+/] }
        entries.each { |entry| apply(content, entry) unless selected.include?(entry.path.first[/\A\w+/]) }
        content.except(*selected).merge(actual.slice(*selected))
      end

      private

      def parse_block(scanner, ending)
        block = {}
        until scanner.skip(SPACE) && scanner.skip(ending)
          scanner.scan(/(\w+)[ \t]*=[ \t]*/) or raise ArgumentError, 'expected a key'
          values = block[scanner[1].upcase] ||= []
          values << (scanner.skip('[') ? parse_block(scanner, ']') : scanner.scan(VALUE).to_s)
        end
        block
      end

      def apply(content, entry)
        section = entry.path.first.upcase
        name = entry.path[1]
        return change(content, entry) unless name

        blocks = content[section] ||= []
        if entry.action == 'rm' && entry.path.last.start_with?('"')
          blocks.reject! { |block| block['NAME'] == [name] }
        else
          select_blocks(blocks, entry.path).each { |block| change(block, entry) }
        end
        content.delete(section) if blocks.empty?
      end

      def select_blocks(blocks, path)
        found = blocks.grep(Hash).select { |block| path.size == 3 ? block['NAME'] == [path[1]] : blocks.one? || block.key?(path[1]) }
        found.empty? ? blocks.push({}).last(1) : found
      end

      def change(block, entry)
        key = entry.path.last.upcase
        value = entry.value.to_s
        values = block.fetch(key, [])
        list = LIST.match?(key) || values.grep(String).size > 1
        block[key] = case entry.action
                     when 'rm' then list && !entry.value.nil? ? values - [value] : []
                     when 'ins' then list ? values + ([value] - values) : [value]
                     else values.first == entry.value ? values : [value]
                     end
        block.delete(key) if block[key].empty?
      end
    end
  end
end
