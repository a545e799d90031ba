module Imports
  # An import must not go on. The message is for the image's owner.
  class Refusal < StandardError; end
end
