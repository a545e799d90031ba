require 'fileutils'
require 'set'
require 'socket'

module Operations
  # The actions that oned's drivers have queued or are running. Each driver has a file DRIVER.PID, with lines such as "VM 7 (migrate)".
  # The PIDs are those of the oned container.
  class Activity
    DIRECTORY = '/run/one/actions'.freeze
    # Exists from the start of a drain until the oned container starts again.
    DRAIN_MARKER = '/run/one/public/draining'.freeze
    # A follower that drains this leader renews this file, as does `pause`. It then pauses placement for some seconds.
    PAUSE_MARKER = '/run/one/placement-paused'.freeze
    PAUSE_SECONDS = 30
    # Its time is that of the last change to an object's state.
    EVENT_MARKER = '/run/one/state-changed'.freeze
    # As in activity.sh.
    QUIET_SECONDS = 3
    # The script that kills what exited drivers have left running.
    ABORT = "#{__dir__}/abort".freeze
    # The kind of object that each driver works on.
    KINDS = { 'vmm' => 'VM', 'tm' => 'VM', 'datastore' => 'image', 'market' => 'app', 'ipam' => 'network' }.freeze

    class << self
      # Replaces the calling driver's list.
      # @param driver [String]
      # @param actions [Array<Array(Integer, Symbol)>] object IDs and action names
      def publish(driver, actions)
        draft = "#{DIRECTORY}/.#{Process.pid}"
        File.write(draft, actions.map { |id, name| "#{KINDS.fetch(driver)} #{id} (#{name.downcase})\n" }.join)
        File.rename(draft, "#{DIRECTORY}/#{driver}.#{Process.pid}")
      end

      # Lists a VM's guest as booting, until guests.rb removes it. The line names no object, so the VM itself counts as idle.
      # @param id [Integer]
      def publish_guest(id)
        File.write("#{DIRECTORY}/guest-#{id}.#{Process.pid}", "the READY report of VM #{id}\n")
      end

      # @return [Array<Array(Integer, String)>] the VM and the file of each booting guest
      def list_guests
        Dir["#{DIRECTORY}/guest-*"].map { |file| [Integer(File.basename(file)[/\d+/]), file] }
      end

      # Returns true if a driver lists this VM. Unlike an instance, this works in any container.
      # @param id [Integer]
      def lists_vm?(id)
        Dir["#{DIRECTORY}/*"].any? { |file| File.read(file).match?(/^VM #{id} /) }
      rescue Errno::ENOENT
        retry
      end

      def pause_placement = FileUtils.touch(PAUSE_MARKER)
      def record_event = FileUtils.touch(EVENT_MARKER, mtime: Time.now)

      # @return [Time, nil]
      def read_last_event = (File.mtime(EVENT_MARKER) if File.exist?(EVENT_MARKER))

      # Returns true while this pod shouldn't start new work.
      def draining?
        File.exist?(DRAIN_MARKER) || placement_paused?
      end

      # Pauses placement for a follower that is about to stop.
      # @return [String] the lines of the drivers that were active just now. Empty once all are quiet.
      def drain_for_follower
        pause_placement
        Dir["#{DIRECTORY}/*"].select { |file| recently_active?(file) }.map { |file| "#{File.read(file)}\n" }.join
      rescue Errno::ENOENT
        # A driver was replaced meanwhile. The follower asks again.
        "\n"
      end

      # @param driver [String]
      # @return [String] the path of the socket on which the driver takes failure reports
      def locate_socket(driver)
        "#{DIRECTORY}/.#{driver}.sock"
      end

      # Makes a driver answer an action of a previous oned with a failure. Images and apps have no API call for this.
      # @param driver [String]
      # @param action [String]
      # @param id [Integer]
      # @param message [String]
      def report_failure(driver, action, id, message)
        UNIXSocket.open(locate_socket(driver)) { |socket| socket.puts("#{action} #{id} #{message}") }
      end

      private

      def placement_paused? = File.exist?(PAUSE_MARKER) && changed_within?(PAUSE_MARKER, PAUSE_SECONDS)
      def recently_active?(file) = File.size?(file) || changed_within?(file, QUIET_SECONDS)
      def changed_within?(file, seconds) = Time.now - File.mtime(file) < seconds
    end

    # Reads the current lists.
    def initialize
      files = Dir["#{DIRECTORY}/*"].select { |file| File.exist?("/proc/#{file[/\d+\z/]}") }
      @drivers = files.map { |file| File.basename(file, '.*') }
      @lines = files.map { |file| File.read(file) }.join
      @objects = @lines.scan(/^\w+ \d+/).to_set
    rescue Errno::ENOENT
      retry
    end

    # Returns true if a driver has this action, for any object.
    # @param name [String]
    def lists_action?(name) = @lines.include?("(#{name})")

    # Returns true if all drivers of this kind publish their actions. Simulated drivers don't.
    # @param kind [String]
    def tracks?(kind)
      required = KINDS.keys.select { |driver| KINDS[driver] == kind }
      required.all? { |driver| @drivers.include?(driver) }
    end

    # Returns true if no driver is working on the object.
    # @param kind [String]
    # @param id [Integer]
    def idle?(kind, id)
      tracks?(kind) && !@objects.include?("#{kind} #{id}")
    end
  end
end
