require_relative 'listing'

module Migration
  # Compares a datastore in the pod with its directory on the server that a rollback returns it to.
  class Comparison
    # @param pod [Hash] the pod's listing
    # @param server [Hash] the server's `files`, `mount` and `isDangling`
    # @param baseline [Hash, nil] both sides at the cutover, as `pod` and `server`. Nil for another server, or a cutover of an earlier release.
    # @param sent [Hash] the versions that earlier attempts have sent, by path
    # @param moved_at [Float, nil] the time of the cutover, if the server was part of its source
    def initialize(pod, server, baseline: nil, sent: {}, moved_at: nil)
      @pod = pod
      @server = server
      @files = server.fetch('files')
      @baseline = baseline
      @sent = sent
      @moved_at = moved_at
      @paths = pod.keys.group_by { |path| decide(path) }
    end

    # @return [Array<String>] the paths that the server lacks, or that have changed only in the pod
    def copies = @paths.fetch(:copy, [])

    # @return [Array<String>] the paths that have changed on both sides. Drivers rewrite their hidden files at any time, so those don't count.
    def conflicts = @paths.fetch(:conflict, []).grep_v(%r{(\A|/)\.})

    # @return [Integer] the free bytes that the copies need. rsync writes each file beside the file that it replaces.
    def count_bytes
      replaced = copies.map { |path| [@files.dig(path, 1).to_i, @pod.dig(path, 1)].min }
      copies.sum { |path| @pod.dig(path, 1) } - replaced.sum + replaced.max.to_i
    end

    # Returns true if the server's directory doesn't look like the storage that it had at the cutover.
    def unmounted?
      return copies.any? if @server['isDangling']
      return false if @files.key?('.replaced')
      return false unless @baseline

      former = @baseline.dig('server', 'files').keys.grep_v(/\A\./)
      return false if former.any? { |path| @files.key?(path) }

      @server['mount'] != @baseline.dig('server', 'mount') || former.any? { |path| unchanged_file?(path) }
    end

    private

    def unchanged_file?(path)
      version = @pod.dig(path, 0)
      version && version != Listing::DIRECTORY && version == @baseline.dig('pod', path, 0)
    end

    def decide(path)
      ours = @pod.dig(path, 0)
      theirs = @files.dig(path, 0)
      return :keep if ours == theirs
      return :copy if theirs.nil? || @sent[path]&.include?(theirs)
      return :conflict if theirs == Listing::DIRECTORY
      return decide_by_time(ours.to_f, theirs.to_f) unless @baseline
      return :keep if ours == @baseline.dig('pod', path, 0)

      theirs == @baseline.dig('server', 'files', path, 0) ? :copy : :conflict
    end

    # A link has the time 0, and no data to lose.
    def decide_by_time(ours, theirs)
      return :conflict if !@moved_at || [ours, theirs].min > @moved_at

      ours = @moved_at if ours.zero?
      theirs > ours ? :keep : :copy
    end
  end
end
