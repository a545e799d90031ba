require_relative '../mounts/nfs_datastore'
require_relative '../runtime/clock'
require_relative '../runtime/cloud'
require_relative 'host'
require_relative 'sanlock'

module Recovery
  # Leases of the hypervisors on the shared storage. Each host renews its own. If it can't, its watchdog resets it, and its virtual
  # machines end.
  class Leases
    include Clock

    SCRIPT = File.read(File.join(__dir__, 'hypervisor-lease')).freeze
    FILE = 'hypervisor-leases'.freeze
    SYSTEM = '1'.freeze
    # Drivers of datastores with files that all hosts share.
    DRIVERS = %w[shared qcow2 fs_lvm].freeze
    # Number of leases for which the file has room.
    ROOM = 2000
    # Seconds between two looks at the hosts, at the least, and the most hosts in a second.
    PAUSE, RATE = 20, 5
    # Exit code of a shell that lacks a command.
    MISSING = 127
    PREPARE = 'run the `prepareCommand` output on the host as root'.freeze

    # Runs the script on a hypervisor.
    def self.ask(host, *words)
      Command.ssh(host.name, 'sh', '-s', '--', *words, input: SCRIPT, tries: 1)
    end

    def initialize(oned)
      @cloud, @tries, @without = Cloud.new(oned), Hash.new(0), {}
    end

    # Sees to it that each host holds its lease, again and again.
    def keep
      loop do
        hosts = in_service
        look(hosts)
        sleep [PAUSE, hosts.size / RATE].max
      end
    end

    # Releases the hosts' leases, and returns the hosts that don't answer. A disabled host still renews its lease and may run VMs. An
    # offline host may belong to another site.
    def give_back
      holders = Host.all(@cloud).select { |host| host.leased? && !host.offline? }
      Command.parallel(holders) { |host| host unless free(host, 'it is being released') && host.note(@cloud, Host::LEASE => '') }.compact
    end

    # One look at these hosts.
    def look(hosts)
      stores = @cloud.list('datastore').select { |store| shared?(store) }
      @automounted = stores.select { |store| Mounts::NfsDatastore.automounted?(store) }.map { |store| path(store) }
      files = hosts.to_h { |host| [host, file(host, stores)] }
      @views = hosts.zip(Command.parallel(hosts) { |host| view(host, files[host]) }).to_h.compact
      holders = @views.select { |_, view| view.held? && !view.file_missing? }.to_h { |host, view| [view.file, host.name] }
      @views.each do |host, view|
        next if dying?(host, view)

        problem = obstacle(host, files[host], view)
        problem ? report(host, problem) : tend(host, files[host], view, holders)
      end
    end

    private

    def in_service
      Host.all(@cloud).reject(&:out_of_service?)
    end

    def shared?(store)
      store.at_xpath('TYPE').text == SYSTEM && store.at_xpath('TEMPLATE/SHARED')&.text == 'YES' && DRIVERS.include?(store.at_xpath('TM_MAD').text)
    end

    # Path of the file for a host; nil if its cluster has no such datastore.
    def file(host, stores)
      store = stores.find { |each| each.xpath('CLUSTERS/ID').any? { |id| id.text.to_i == host.cluster_id } }
      store && path(store)
    end

    def path(store)
      File.join(store.at_xpath('BASE_PATH').text.squeeze('/'), FILE)
    end

    # Nil if the host doesn't answer.
    def view(host, file)
      answer = Leases.ask(host, 'look', file || FILE)
      failure = answer.code == MISSING ? "sanlock isn't installed on the host" : "sanlock isn't running on the host" unless answer.success?
      Sanlock.new(answer.out, failure) unless answer.absent?
    end

    # A host whose sanlock has died is about to be reset, which its record is to prove. If it is still there after that time, its
    # watchdog doesn't work.
    def dying?(host, view)
      return @without.delete(host.name) && false if view.failure.nil?

      lease = host.lease or return false
      since = @without[host.name] ||= now
      now - since < lease.seconds
    end

    # Reason why a host can't hold a lease; nil if it can.
    def obstacle(host, file, view)
      if file.nil? then 'its cluster has no file-based system datastore that all hosts share, such as one on NFS'
      elsif view.obstacle then view.obstacle
      elsif view.failure then "#{view.failure}; #{PREPARE}"
      elsif !view.watchdog? then "sanlock uses no watchdog on the host; #{PREPARE}"
      elsif host.lease_number > ROOM then "its OpenNebula host ID is above #{ROOM - 1}"
      end
    end

    def tend(host, file, view, holders)
      if view.number && (view.lost? || view.file_missing? || [view.number, view.file] != [host.lease_number, file]) then free(host, 'it is being reacquired')
      elsif view.held? then keep_record(host, view.lease)
      elsif view.number.nil? then take(host, file, view, holders)
      end
    end

    # Without a lease, nothing resets the host. So the record, which proves its death, goes first.
    def free(host, reason)
      report(host, reason)
      Leases.ask(host, 'free').success?
    end

    def keep_record(host, lease)
      @tries.delete(host.name)
      return if lease.same?(host.lease)
      # A file that only this host sees would prove nothing.
      return report(host, 'no other host can see it yet') unless seen?(host, lease)

      host.note(@cloud, Host::LEASE => lease)
      puts "#{host.name}: acquired a sanlock lease, which confirms fencing #{lease.seconds} s after a failure" if host.lease.nil?
    end

    def seen?(host, lease)
      @views.any? { |other, view| other != host && view.sees?(host.lease_number, lease.generation) }
    end

    def take(host, file, view, holders)
      if !view.file_missing?
        report(host, "it can't be acquired: #{view.log}") if (@tries[host.name] += 1) > 2
        Leases.ask(host, 'hold', file, host.lease_number)
      elsif holders[file] then report(host, "#{file} is missing on this host but exists on #{holders[file]}; mount the datastore on both")
      elsif !holders.key?(file) then make(host, file, holders)
      end
    end

    def make(host, file, holders)
      # A lease file in the local directory would keep an automounted datastore from being mounted there.
      made = Leases.ask(host, 'make', file, *('mount' if @automounted.include?(file)))
      return report(host, "#{file} can't be created: #{made.reason}") unless made.success?

      # The other hosts are asked again at the next look.
      holders[file] = nil
      Leases.ask(host, 'hold', file, host.lease_number)
    end

    def report(host, problem)
      puts "#{host.name}: holds no sanlock lease: #{problem}" if host.note(@cloud, Host::LEASE => problem)
    end
  end
end
