require_relative 'backlog'

module Monitoring
  # Processes the messages of each source in order, and those of different sources concurrently. A source has a thread while it has messages.
  class Workers
    def initialize
      @backlog = Backlog.new
      @queues = {}
      @lock = Mutex.new
    end

    # Runs the block, which processes `text`, in the source's thread. Returns false if too many of the source's messages are waiting.
    def enqueue(source, text, &job)
      return false unless @backlog.reserve(source, text)

      @lock.synchronize do
        Thread.new { work(source) } unless @queues.key?(source)
        (@queues[source] ||= []) << [text, job]
      end
      true
    end

    private

    def work(source)
      while (text, job = take(source))
        job.call
        @backlog.release(source, text)
      end
    end

    def take(source)
      @lock.synchronize { @queues[source].shift || (@queues.delete(source) && nil) }
    end
  end
end
