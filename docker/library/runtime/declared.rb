require 'json'
require_relative 'command'

# Reads what the component has declared: JSON on the standard input of a task. Classes of settings extend it.
module Declared
  def read(text)
    new(JSON.parse(text))
  rescue JSON::ParserError, KeyError => e
    raise Problem, "failed to read the settings from stdin: #{e.message}"
  end
end
