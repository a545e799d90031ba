require_relative 'rule'

module Check
  # Where machines run, and where OpenNebula thinks that they do.
  class Running < Rule
    def findings
      (@picture.machines.values.map { |machine| known(machine) } + @picture.seen.reject { |id| @picture.known?(id) }.map { |id| unknown(id) }).compact
    end

    private

    # At most one each: the others follow from the gravest.
    def known(machine)
      places = @picture.places(machine.id)
      # While a machine migrates, one of the two is paused.
      return twice(machine, places) if places.size > 1
      return unless @picture.settled.include?(machine.id)

      strange(machine) || halted(machine) || (places.any? ? runs(machine, places.first) : rests(machine))
    end

    def twice(machine, hosts)
      disks = machine.shared? ? 'with the same disk' : 'each with its own disks'
      find('running-twice', machine, hosts, "#{machine.name} is running on #{hosts.sort.join(' and on ')}, #{disks}.",
           "Log in to both instances to see which one is in use. Stop the other with `virsh --connect qemu:///system destroy one-#{machine.id}` on its host.")
    end

    # Its memory has what its disk lacks.
    def halted(machine)
      host = @picture.sightings(machine.id).select { |_, seen| seen.halted }.keys.first or return
      find('halted', machine, [host], "#{machine.name} is paused: #{host} couldn't read or write its disk.",
           "Don't power off the VM. Find the cause on #{host}, for example with `df -h #{path(machine.datastore)}`. When the storage has free space and responds, " \
           "run `virsh --connect qemu:///system resume one-#{machine.id}` on the host to resume the VM.")
    end

    # Another machine under its number, or one that libvirt has lost.
    def strange(machine)
      @picture.sightings(machine.id).each do |host, seen|
        return another(machine, host) if seen.another?(machine)
        return lost(machine, host) if seen.process && seen.domain == false
      end
      nil
    end

    def another(machine, host)
      find('another-machine', machine, [host],
           "On #{host}, a different VM is running with the ID of #{machine.name}, and OpenNebula mistakes it for #{machine.name}.",
           'That VM comes from another database, for example from before a restore. Log in to it, save any data that is needed, ' \
           "and stop it with `virsh --connect qemu:///system destroy one-#{machine.id}` on #{host}.")
    end

    def lost(machine, host)
      find('lost-by-libvirt', machine, [host],
           "#{machine.name} is running on #{host}, but libvirt has lost track of it. OpenNebula considers the VM powered off, so starting it creates a second instance.",
           "Shut the VM down from the guest, and verify that its process `qemu … guest=one-#{machine.id}` has exited on #{host}. Then start the VM.")
    end

    def runs(machine, host)
      if machine.away? || machine.waiting? || host != machine.host_name then elsewhere(machine, host)
      elsif machine.resting? then though_off(machine, host)
      end
    end

    def elsewhere(machine, host)
      belief = if machine.away? || machine.waiting? then "it is #{machine.state_name}"
               else "it is #{'powered off and its disks are ' if machine.resting?}on #{machine.host_name}"
               end
      find('running-elsewhere', machine, [host, *(machine.host_name unless machine.away? || machine.waiting?)].uniq,
           "#{machine.name} is running on #{host}, but OpenNebula reports that #{belief}. Starting the VM creates a second instance.", back(machine, host))
    end

    def back(machine, host)
      if machine.away? || machine.waiting? || !machine.shared?
        return "Shut the VM down from the guest, and run `#{COMMAND}` again to see what to do with its disks."
      end

      return lost_home(machine, host) unless @picture.compared?(machine.host_name)

      "Run `virsh --connect qemu:///system migrate --live one-#{machine.id} qemu+ssh://#{machine.host_name}/system` on #{host}. " \
        'OpenNebula then finds the VM.'
    end

    # It can't go back to a host that is dead.
    def lost_home(machine, host)
      "Run `#{COMMAND}` again when #{machine.host_name} is back online. If the host is lost for good, shut #{machine.name} down from the guest, verify that it has stopped on #{host}, " \
        "and run `#{ONE} onevm unlock #{machine.id}` and `npx opennebula-kubernetes hypervisors dead #{machine.host_name}`. The VM then fails over."
    end

    def though_off(machine, host)
      monitored('running-though-off', machine, host, "#{machine.name} is running on #{host}, but OpenNebula reports it as powered off.")
    end

    def rests(machine)
      host = machine.host_name
      return if @picture.sightings(machine.id).any?
      return left_off(machine, host) if left_off?(machine, host)
      return unless machine.running? && @picture.compared?(host)

      monitored('not-running', machine, host, "#{machine.name} is powered off, but OpenNebula reports it as running on #{host}.")
    end

    # OpenNebula notices within minutes that it is off, unless its host is.
    def left_off?(machine, host)
      left = @stores.left_off
      left.recent? && left.include?(machine) && !machine.locked? && (@picture.compared?(host) ? machine.off? : machine.shared?)
    end

    def left_off(machine, host)
      steps = [*("migrate #{machine.id} HOST" unless @picture.compared?(host)), *("resume #{machine.id}" if machine.off?)]
      all = " If #{host} has failed, `npx opennebula-kubernetes hypervisors dead #{host}` fails over all of its VMs." unless @picture.compared?(host)
      find('left-off', machine, [host], "#{machine.name} is powered off. It was running when the restored backup was taken, and its intended state is unknown.",
           "If the VM should be running, start it: #{steps.map { |step| "`#{ONE} onevm #{step}`" }.join(', then ')}.#{all}")
    end

    def monitored(kind, machine, host, sentence)
      find(kind, machine, [host], sentence, "OpenNebula normally detects this within minutes. If it doesn't, `#{COMMAND} --repair` makes it monitor #{host} again.",
           repair: ["make OpenNebula monitor #{host} again"])
    end

    def unknown(id)
      hosts = @picture.sightings(id).keys
      find('unknown-machine', nil, hosts, "one-#{id} is running on #{list(hosts)}, but is unknown to OpenNebula.",
           "Log in to the VM. If it isn't needed, stop it with `virsh --connect qemu:///system destroy one-#{id}` on #{list(hosts)}.", object: id)
    end
  end
end
