require_relative 'command'

# A step that can't be undone. It is taken only if each of four questions has a good answer in the moment before it.
module FinalStep
  # The step wasn't taken, for the reason in the message.
  class Refused < Problem; end

  # Each question is a lambda. It gives nil if nothing speaks against the step, else the reason in words:
  # - ours: does what changes bear our mark and number? A name proves nothing.
  # - still_so: does who knows say so now? The step is taken under the same lock.
  # - memory: is what we remember up to date? `Reality` knows of restores.
  # - way_back: does what is replaced stay until its successor has proven itself?
  def self.take(step, ours:, still_so:, memory:, way_back:)
    [ours, still_so, memory, way_back].each do |question|
      reason = question.call
      raise Refused, "#{step}: skipped because #{reason}" if reason
    end
    yield
  end

  # The answer to a question that doesn't arise, such as who owns what is about to be made.
  FINE = -> {}
end
