require_relative 'backlog'

module Monitoring
  # Processes the messages of each source in order, and those of different sources concurrently. Sources take turns, one message each.
  class Workers
    # More than the channels of one host.
    THREADS = 8

    def initialize
      @backlog = Backlog.new
      @queues = {}
      @turns = Queue.new
      @lock = Mutex.new
      THREADS.times { Thread.new { loop { take_turn(@turns.pop) } } }
    end

    # Has a thread run the block, which processes `text`. Returns false if too many of the source's messages are waiting.
    def enqueue(source, text, &job)
      return false unless @backlog.reserve(source, text)

      @lock.synchronize do
        @turns << source unless @queues.key?(source)
        (@queues[source] ||= []) << [text, job]
      end
      true
    end

    private

    def take_turn(source)
      text, job = @lock.synchronize { @queues.fetch(source).shift }
      job.call
      @backlog.release(source, text)
      @lock.synchronize { @queues.fetch(source).empty? ? @queues.delete(source) : @turns << source }
    end
  end
end
