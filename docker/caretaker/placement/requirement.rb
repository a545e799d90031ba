require 'strscan'

module Placement
  # Requirements of a virtual machine for its host, datastore or network, as OpenNebula's scheduler reads them: comparisons, "&", "|", "!"
  # and brackets, from left to right.
  class Requirement
    class Unreadable < StandardError; end

    PLACES = %w[TEMPLATE HOST_SHARE HOST_SHARE/DATASTORES MONITORING/CAPACITY MONITORING/SYSTEM . CLUSTER_TEMPLATE].freeze
    COMPARISON = /\s*(@\s*>|!\s*=|=|<|>)\s*/.freeze
    # oned's lexer skips each character that begins no token, such as a single quote. A string is kept.
    IGNORED = %r{("[^"]*")|[^\w@!&|=><()*+/^. -]}.freeze
    # An attribute's XPath. Other axes and functions could take any time.
    STEP = /(?:[A-Za-z_]\w*|\*)(?:\[(?:\d+|\w+ *= *(?:\d+|'[^']*'))\])?/.freeze
    PATH = %r{\A#{STEP}(?:/#{STEP})*\z}.freeze
    # Characters, and levels of brackets. Any user can write as much as he likes, and other machines wait until it is read.
    LONGEST, DEEPEST = 10_000, 100
    SHOWN = 200

    def initialize(text)
      @text = text.to_s
    end

    # The host is an element of OpenNebula's XML.
    def met?(host)
      @host, @scanner, @depth, @known = host, StringScanner.new(@text.gsub(IGNORED, '\\1 ')), 0, {}
      refuse if @text.size > LONGEST
      return true if @scanner.rest.strip.empty?

      result = expression
      refuse unless @scanner.eos?

      result
    end

    private

    def refuse
      raise Unreadable, @text.size > SHOWN ? "#{@text[0, SHOWN]}…" : @text
    end

    def expression
      result = term
      while (operator = @scanner.scan(/\s*[&|]\s*/)&.strip)
        other = term
        result = operator == '&' ? result && other : result || other
      end
      @scanner.skip(/\s*/)
      result
    end

    def term
      refuse if (@depth += 1) > DEEPEST

      inner_term.tap { @depth -= 1 }
    end

    def inner_term
      return !term if @scanner.scan(/\s*!\s*/)

      if @scanner.scan(/\s*\(/)
        result = expression
        @scanner.scan(/\)/) or refuse
        return result
      end
      compare(word, @scanner.scan(COMPARISON)&.gsub(/\s/, ''), number || word)
    end

    def word
      @scanner.skip(/\s*/)
      quoted = @scanner.scan(/"[^"]*"/)
      quoted ? quoted[1..-2] : @scanner.scan(/[\w.-]+/) || refuse
    end

    def number
      text = @scanner.scan(/-?\d+(\.\d+)?(?![\w.-])/) or return
      text.include?('.') ? text.to_f : text.to_i
    end

    def compare(name, operator, wanted)
      found = read_like(wanted, values(name))
      # A host's list of VMs is compared by membership.
      found = [found.include?(wanted) ? wanted : -1] if name == 'CURRENT_VMS' && wanted.is_a?(Numeric)
      return found.any? { |value| same?(wanted, value) } if operator == '@>'

      refuse unless %w[= !=].include?(operator) || (operator && wanted.is_a?(Numeric))
      return false if found.empty? || wanted == ''

      %w[< >].include?(operator) ? found.first.public_send(operator, wanted) : same?(wanted, found.first) == (operator == '=')
    end

    # The literal decides the type. A value that doesn't begin with a number is no number.
    def read_like(wanted, texts)
      return texts if wanted.is_a?(String)

      texts.grep(/\A\s*[-+]?\d/).map(&(wanted.is_a?(Float) ? :to_f : :to_i))
    end

    # Values in all places, in the order of the document.
    def values(name)
      @known[name] ||= look_up(name == 'CURRENT_VMS' ? 'VMS/ID' : name)
    end

    def look_up(name)
      path = name.delete_prefix("/#{@host.name}/")
      return [] unless PATH.match?(path)

      @host.xpath((path == name ? PLACES : ['.']).map { |place| "#{place}/#{path}" }.join('|')).map(&:text)
    end

    def same?(wanted, value)
      wanted.is_a?(String) ? wanted != '' && File.fnmatch(wanted, value, File::FNM_DOTMATCH) : wanted == value
    end
  end
end
