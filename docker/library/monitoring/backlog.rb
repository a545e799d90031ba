module Monitoring
  # Shares the memory of a queue among its sources. A source may hold only as much as stays free, so there is always room for another's
  # small message.
  class Backlog
    MAX_BYTES = 32 * 1024 * 1024
    # What a queue needs for a message, apart from its text.
    OVERHEAD_BYTES = 1024

    def initialize
      @held = Hash.new(0)
      @free = MAX_BYTES
      @lock = Mutex.new
    end

    # Returns false if the source has used up its share.
    def reserve(source, text)
      bytes = text.bytesize + OVERHEAD_BYTES
      @lock.synchronize do
        next false if @held[source] + bytes > @free - bytes

        add(source, bytes)
        true
      end
    end

    def release(source, text)
      @lock.synchronize { add(source, -text.bytesize - OVERHEAD_BYTES) }
    end

    private

    def add(source, bytes)
      @free -= bytes
      @held.delete(source) if (@held[source] += bytes).zero?
    end
  end
end
