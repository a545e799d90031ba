require_relative 'advice'
require_relative 'attended'
require_relative 'cause'
require_relative 'problem'

# A command that has ended.
class Command
  # Errors of ssh: without a connection, and without a login.
  NO_CONNECTION = /^(?:ssh: connect to host |kex_exchange_identification: |Connection (?:closed|reset|timed out))/.freeze
  REFUSED = /Permission denied \(|Too many authentication failures/.freeze
  TRIES = 3
  PAUSE = 2
  # Seconds without output after which a login has failed.
  SILENCE = 120
  # Number of commands at the same time: a host that is down takes half a minute.
  PARALLEL = 10

  attr_reader :out, :err

  class << self
    # Without a shell, so that a name is never more than a name. With `silence`, it ends a command that writes nothing for so many
    # seconds. `Limits` says how long an answer may be. A block gets the news of our scripts on hypervisors.
    def run(*words, input: '', env: {}, silence: nil, &block)
      words = words.map(&:to_s)
      new(*Attended.new(silence, &block).run(words, input, env))
    end

    # Does the same for a command that must succeed.
    def must(*words, input: '')
      done = run(*words, input: input)
      return done if done.success?

      raise Problem, "#{words.join(' ')}: #{done.reason}"
    end

    # Like oned's drivers, but on a new connection, since an open one doesn't prove that oneadmin can still log in. If it is `shared`, and they have
    # none, they go on with it. A new or busy host may miss a connection, so it tries again.
    def ssh(host, *words, input: '', tries: TRIES, silence: SILENCE, shared: false, settings: [], &block)
      options = ['BatchMode=yes', 'ConnectTimeout=10', shared ? 'ControlMaster=yes' : 'ControlPath=none', *settings].flat_map { |option| ['-o', option] }
      done = run('ssh', *options, host, *words, input: input, silence: silence, &block)
      return done if tries == 1 || !done.unconnected?

      sleep PAUSE
      ssh(host, *words, input: input, tries: tries - 1, silence: silence, shared: shared, settings: settings, &block)
    end

    # The block's results, in the order of the list. After an error, what has begun ends first, and nothing else begins.
    def parallel(list, at_once: PARALLEL)
      results, errors = Array.new(list.size), []
      left = Queue.new(list.each_index.to_a).close
      workers = Array.new([at_once, list.size].min) do
        Thread.new do
          while (index = left.pop)
            results[index] = yield(list[index])
          end
        rescue StandardError => error
          left.clear
          errors << error
        end
      end
      workers.each(&:join)
      raise errors.first unless errors.empty?

      results
    end
  end

  def initialize(out, err, status)
    @out, @err, @status = out.scrub, err.scrub, status
  end

  def success?
    @status.success?
  end

  def unconnected?
    @status.exitstatus == 255 && NO_CONNECTION.match?(@err)
  end

  def refused?
    @status.exitstatus == 255 && REFUSED.match?(@err)
  end

  def code
    @status.exitstatus
  end

  # True if a signal ended it, for example because it was silent.
  def killed?
    @status.signaled?
  end

  # True if no login works for now: SSH itself has ended with an error, or the login hangs.
  def absent?
    @status.exitstatus == 255 || killed?
  end

  # All that it has written.
  def output
    "#{@out}\n#{@err}"
  end

  # Reason of the failure, in one line.
  def reason
    # It is at the end, and a long answer may have millions of lines.
    text = [@out, @err].map { |part| part.byteslice(-[part.bytesize, Limits::LOG].min..).scrub }.join("\n")
    Advice.on(text) || Cause.of(text) || "exited with #{@status.exitstatus || @status.termsig} and no message"
  end
end
