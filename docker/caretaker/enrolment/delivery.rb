require 'digest'
require 'openssl'
require 'resolv'
require_relative '../monitoring/control'
require_relative '../paths/report'
require_relative '../runtime/command'
require_relative 'delivery_record'
require_relative 'hosts'

module Enrolment
  # Synchronizes hosts: the drivers' files, with the settings of the transparent proxy, and the address and key for
  # monitoring.
  class Delivery
    REMOTES = '/var/lib/one/remotes'.freeze
    NETWORK = "#{REMOTES}/etc/vnm/OpenNebulaNetwork.conf".freeze
    MONITOR = '/etc/one/monitord.conf'.freeze
    # The role prepare writes it.
    SCRIPTS_REMOTE_DIR_FILE = '/run/one/scripts-remote-dir'.freeze
    PUBLIC_KEY = '/etc/one/monitor/public.pem'.freeze
    # Hosts get all of these. OpenNebula itself updates them only when its version changes.
    DRIVERS = '**/*'.freeze
    # Those that the agent loads only when it starts.
    AGENT = '{VERSION,im/run_monitord_client,im/lib/*.rb}'.freeze

    # Reason why the drivers can't be copied to a host; nil if they can. OpenNebula's own tries hide the reason, so this makes one more.
    def self.obstacle(host)
      target = File.read(SCRIPTS_REMOTE_DIR_FILE).chomp
      made = Command.ssh(host, 'mkdir', '-p', target)
      return made.reason unless made.success?

      copied = Command.run('rsync', '-LRaz', '--delete', "#{REMOTES}/./", "#{host}:#{target}", silence: Command::SILENCE)
      copied.success? ? nil : copied.reason
    end

    # An agent resolves `monitorAddress` only once, so it restarts when the address of the Service behind that name changes.
    def initialize(service_address = nil)
      @current = { 'network' => digest(File.read(NETWORK)), 'monitor' => digest("#{monitor_settings}#{service_address}#{digest_files(AGENT)}"),
                   'remotes' => digest_files(DRIVERS) }
      @kept = DeliveryRecord.new
    end

    # Takes note of a new host, to which OpenNebula copies everything.
    def received(id)
      @kept.keep(id, @current)
    end

    def outdated?(host)
      @kept.of(host.id) != @current
    end

    # The pod removes these digests when it applies changed addresses.
    def lacks_addresses?(host)
      @kept.lacks_addresses?(host.id)
    end

    # Returns the reasons, by host, of those that can't be reached. Yields each host that is synchronized, and whether its monitoring
    # was restarted.
    def bring(hosts, away = [])
      outdated = @kept.outdated(hosts, away, @current)
      names = outdated.empty? ? [] : synchronize(outdated)
      failed, reached = outdated.partition { |host| names.include?(host.name) }
      # Hosts read the drivers' files each time, but address and key only when monitoring starts.
      due = reached.reject { |host| @kept.of(host.id)['monitor'] == @current['monitor'] }
      postponed = select_unresolving(due)
      restarted = due - postponed
      Hosts.restart_monitoring(restarted)
      reached.each do |host|
        postponed.include?(host) ? postpone_restart(host) : received(host.id)
        yield host, restarted.include?(host)
      end
      failed.zip(Command.parallel(failed) { |host| Delivery.obstacle(host.name) }).to_h do |host, obstacle|
        [host, "onehost sync failed: #{obstacle || 'the retry succeeded, so run `up` again'}"]
      end
    end

    private

    # Returns the hosts that can't resolve `monitorAddress`.
    def select_unresolving(hosts)
      path = Paths::Configuration.read_monitoring_paths.first unless hosts.empty?
      return [] if path.nil? || path.address == 'auto' || path.address.match?(Resolv::AddressRegex)

      real = hosts.select { |host| Paths::Inventory::AGENT_DRIVERS.include?(host.im_driver) }
      results = Paths::Survey.new(real.to_h { |host| [host.name, [path]] }).results
      names = results.select { |result| result.outcome == 'unresolved' }.map(&:host)
      real.select { |host| names.include?(host.name) }
    end

    # Without the digest, the next delivery tries again.
    def postpone_restart(host)
      @kept.keep(host.id, @current.except('monitor'))
      puts "#{host.name}: its monitoring agent keeps the previous address until the host resolves `monitorAddress`"
    end

    # Returns the names of hosts that failed.
    def synchronize(hosts)
      done = Command.run('onehost', 'sync', '--force', hosts.map(&:id).join(','))
      failed = done.err.scan(/^\* (\S+)$/).flatten
      raise Problem, "onehost sync: #{done.reason}" if !done.success? && failed.empty?

      failed
    end

    # Without comments.
    def monitor_settings
      settings = File.readlines(MONITOR).map(&:strip).reject { |line| line.empty? || line.start_with?('#') }
      settings.join("\n") + (File.exist?(PUBLIC_KEY) ? File.read(PUBLIC_KEY) : '') + ::Monitoring::Control.read_status.fetch('keys')
    end

    # NETWORK changes while the pod runs, and has its own digest. OneDRS leaves Python's caches.
    def digest_files(pattern)
      files = Dir.glob("#{REMOTES}/#{pattern}").select { |file| File.file?(file) && !file.start_with?(NETWORK) && !file.end_with?('.pyc') }
      digest(files.map { |file| "#{file} #{File.executable?(file)} #{OpenSSL::Digest.new('SHA256').file(file)}" }.join("\n"))
    end

    def digest(text)
      Digest::SHA256.hexdigest(text)
    end
  end
end
