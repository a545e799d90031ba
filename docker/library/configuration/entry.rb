require 'json'

module Configuration
  # A line for `onecfg patch`, with its line number. `path` has the levels of the key.
  Entry = Struct.new(:number, :file, :action, :path, :value) do
    # Returns the entries of a file that onecfg has accepted.
    def self.read_all(file)
      File.foreach(file, encoding: 'UTF-8').with_index(1).filter_map do |line, number|
        match = line.strip.match(/\A([^#\s]\S*)\s+(\S+)\s+(?:"((?:[^"\\]|\\.)*)"|(\S+))\s*(.+)?/) or next
        name, action, quoted, plain, json = match.captures
        new(number, name, action.downcase, (plain || quoted.gsub('\"', '"')).split('/').reject(&:empty?), json && JSON.parse(json))
      end
    end
  end
end
