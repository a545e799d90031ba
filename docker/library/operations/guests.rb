require_relative '../placement/machine'
require_relative '../runtime/clock'
require_relative '../runtime/program'
require_relative 'activity'

module Operations
  # Guests that are booting and will report READY to OneGate. A guest gives up after three attempts, so a drain waits for its report.
  # The VM driver lists each guest like an action, and this class removes the entry.
  class Guests
    include Clock

    # Seconds after a VM's start in which its report is expected.
    BOOT_SECONDS = 240
    # Seconds for which a drain waits for guests. No tenant's VM is placed meanwhile.
    DRAIN_SECONDS = 120
    # Seconds between two passes, outside a drain.
    IDLE_PERIOD = 15

    # @param cloud [Cloud]
    def initialize(cloud)
      @cloud = cloud
    end

    # Returns when no guest is listed.
    def run
      while prune.positive?
        sleep 0.5
        within(IDLE_PERIOD, every: 0.2) { Activity.draining? }
      end
    end

    # @return [Integer] the number of guests that remain listed
    def prune
      @deadline = Activity.draining? ? @deadline || (now + DRAIN_SECONDS) : nil
      awaited, finished = Activity.list_guests.partition { |id, file| in_time?(file) && booting?(id) }
      FileUtils.rm_f(finished.map(&:last))
      awaited.size
    rescue Errno::ENOENT
      retry
    end

    private

    def in_time?(file) = Time.now - File.mtime(file) < BOOT_SECONDS && (@deadline.nil? || now < @deadline)

    # Without an answer, the guest stays listed until its time is up.
    def booting?(id)
      vm = Placement::Machine.new(@cloud.show('vm', id))
      context = %w[REPORT_READY TOKEN].map { |name| vm.element.at_xpath("TEMPLATE/CONTEXT/#{name}")&.text.to_s.upcase }
      (vm.running? || vm.starting?) && context.all?('YES') && vm.attribute('READY').strip != 'YES'
    rescue Problem => e
      puts "failed to read whether VM #{id} has reported READY: #{e.message}"
      true
    end
  end
end

if $PROGRAM_NAME == __FILE__
  $stdout.sync = true
  Program.run { Operations::Guests.new(Cloud.new(Oned.new(port: 2633))).run }
end
