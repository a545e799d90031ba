require 'json'
require_relative '../enrolment/host'
require_relative '../runtime/cloud'
require_relative '../runtime/commands'
require_relative '../runtime/reality'
require_relative '../simulation/probe'
require_relative 'nfs_datastore'

module Mounts
  # Mounts NFS datastores on all hosts ahead of time. OpenNebula's automount runs only when a VM is deployed with an image, so a VM that
  # migrates or fails over to another host might not find its disks.
  class Task < Commands
    # The time and error of the last attempt for each host and datastore. The file lasts as long as the pod.
    ATTEMPTS = '/run/one/nfs-mounts.json'.freeze
    VERIFY_SECONDS = 3600

    def initialize(cloud = Cloud.new(Oned.new(port: 2633)))
      super()
      @cloud = cloud
    end

    command 'mount', 'mounts the datastores with NFS_AUTO_ENABLE on the hosts that lack them'
    def mount
      # OpenNebula's script also unmounts the datastores that its database lacks, and a restored database may lack some.
      return if Simulation::Probe.present || Reality.unknown(@cloud)

      previous = File.exist?(ATTEMPTS) ? JSON.parse(File.read(ATTEMPTS)) : {}
      datastores = NfsDatastore.list(@cloud)
      hosts = @cloud.list('host').map { |element| Enrolment::Host.new(element) }.select { |host| host.kvm? && host.monitored? }
      attempts = Command.parallel(hosts) { |host| mount_all(host, datastores, previous) }.reduce({}, :merge)
      File.write("#{ATTEMPTS}.new", JSON.generate(attempts))
      File.rename("#{ATTEMPTS}.new", ATTEMPTS)
      nil
    end

    private

    # One host's datastores are mounted in sequence, because each mount edits /etc/fstab.
    def mount_all(host, datastores, previous)
      datastores.select { |datastore| datastore.used_by?(host) }.to_h do |datastore|
        key = "#{host.id}/#{datastore.id}"
        [key, verified?(previous[key]) ? previous[key] : attempt(host, datastore, previous.dig(key, 'error'))]
      end
    end

    def verified?(attempt)
      !attempt.nil? && attempt['error'].nil? && (Time.now.to_i - attempt['time']).abs < VERIFY_SECONDS
    end

    def attempt(host, datastore, previous_error)
      puts "#{host.name}: mounted NFS datastore #{datastore.id}" if datastore.mount_on(host)
      { time: Time.now.to_i }
    rescue Problem => e
      puts "#{host.name}: NFS datastore #{datastore.id} can't be mounted: #{e.message}" if e.message != previous_error
      { time: Time.now.to_i, error: e.message }
    end
  end
end
