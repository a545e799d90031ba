require 'open3'
require_relative 'clock'
require_relative 'limits'

# Runs a command, hears what it writes, and ends it when it has been silent for too long, or goes on for ever.
class Attended
  include Clock

  # Lines in which our scripts on hypervisors say what they do.
  NEWS = /^\* (.+)\n/n.freeze
  # Bytes that are read at once.
  PART = 1 << 16
  # Seconds for other processes to let go of the output of a command that was ended.
  GRACE = 1

  # Without SECONDS of silence, only the length of the answer is limited. The block gets each piece of news.
  def initialize(seconds = nil, &block)
    @seconds, @block = seconds, block
    @bytes = seconds ? Limits::ANSWER : Limits::OWN_ANSWER
    @began = @heard = now
    @read, @last, @refusal = 0, nil, nil
  end

  # Returns output, errors and status, like Open3.capture3.
  def run(words, input, env)
    Open3.popen3(env, *words) do |stdin, out, err, process|
      texts = Array.new(2) { String.new }
      readers = [out, err].zip(texts).map { |stream, text| Thread.new { hear(stream, text) } }
      writer = Thread.new { give(stdin, input) }
      attend(process)
      [writer, *readers].each { |thread| thread.join(@refusal && GRACE) || thread.kill }
      texts = ended(texts) if @refusal
      [*texts.map { |text| text.force_encoding(Encoding.default_external) }, process.value]
    end
  end

  private

  # Nobody needs the whole of an answer that is refused.
  def ended(texts)
    out, err = texts.map { |text| text.byteslice(-[text.bytesize, Limits::LOG].min..) }
    [out, err << "failed: #{@refusal}\n"]
  end

  def hear(stream, text)
    rest = +''
    until @refusal
      text << (part = stream.readpartial(PART))
      @heard, @read = now, @read + part.bytesize
      @refusal = "the output exceeds #{@bytes >> 20} MB" if @read > @bytes
      rest = tell(rest << part)
    end
  rescue EOFError
    tell(rest << "\n")
  end

  # Returns the beginning of a line whose end has yet to come.
  def tell(part)
    part.scan(NEWS) do |news,|
      @last = news.force_encoding(Encoding.default_external).scrub
      @block&.call(@last)
    end
    part.slice((part.rindex("\n") || -1) + 1, PART)
  end

  def give(stdin, input)
    stdin.write(input)
    stdin.close
  rescue Errno::EPIPE
    # The command has ended without reading all of its input.
    nil
  end

  def attend(process)
    until process.join(@read.zero? ? 0.05 : 0.5)
      @refusal ||= late
      return Process.kill('KILL', process.pid) if @refusal
    end
  end

  def late
    return if @seconds.nil?
    return "no response for #{@seconds} s#{" after \"#{@last}\"" if @last}" if now - @heard > @seconds

    "the command is still producing output after #{@seconds * Limits::PATIENCE} s" if now - @began > @seconds * Limits::PATIENCE
  end
end
