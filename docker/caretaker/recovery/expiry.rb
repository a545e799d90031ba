require_relative '../runtime/cloud'
require_relative '../runtime/states'
require_relative 'host'
require_relative 'leases'
require_relative 'proofs'

module Recovery
  # The end of a silent host's lease, as other hosts see it on the shared storage. No clocks of two hosts are compared: another host has
  # to see the same lease for so long as the silent one's watchdog needs.
  class Expiry
    # Number of hosts that are asked.
    WITNESSES = 5
    # Seconds between two renewals, at the most.
    RENEWAL = 30

    def initialize(oned)
      @cloud = Cloud.new(oned)
    end

    # Returns if the lease has run out. The problem says why that isn't known, or not yet.
    def check(host, others)
      lease = Host.show(@cloud, host.id).lease or raise Problem, 'it holds no sanlock lease'
      age, renewed = read(host, others, lease)
      raise Later.new("its sanlock lease hasn't expired, so it may still be running", lease.seconds - age) if age < lease.seconds

      refuse_late_starts(host, lease.booted + renewed + RENEWAL)
    end

    # Raises a problem if the host has renewed its lease just now: then it isn't dead.
    def refuse_renewed(host, others)
      lease = Host.show(@cloud, host.id).lease or return
      age, = read(host, others, lease)
    rescue Problem
      # Nobody can read the lease.
    else
      raise Problem, "#{host.name} was still renewing its sanlock lease #{age} s ago, so it may be running. If it is powered off, try again in a minute" if age && age < 2 * RENEWAL
    end

    private

    # Seconds for which the lease has been as it is, and the time of its last renewal, by the uptime of its host.
    def read(host, others, lease)
      number = host.lease_number
      views = Command.parallel(others.sample(WITNESSES)) { |other| Sanlock.new(Leases.ask(other, 'read', number).out) }.select(&:stored)
      generation, renewed = views.first&.stored
      raise Problem, 'no other host can read its sanlock lease' if views.empty?
      raise Problem, 'its sanlock lease was released, as in a shutdown, or reacquired' if generation != lease.generation || renewed.zero?

      # If it was renewed just now, not all have read the same.
      [views.map(&:stored).uniq.one? ? views.filter_map { |view| view.age(number) }.max.to_i : 0, renewed]
    end

    # A host that was reset may have started again without a lease, and got machines.
    def refuse_late_starts(host, last)
      late = @cloud.document('vmpool.infoextended', -2, -1, -1, -1, '').xpath('/VM_POOL/VM').select do |machine|
        record = machine.xpath('HISTORY_RECORDS/HISTORY').last
        machine.at_xpath('STATE').text.to_i == MachineState::ACTIVE && record&.at_xpath('HID')&.text == host.id.to_s && time(record) > last && started(machine) > last
      end
      return if late.empty?

      raise Problem, "#{late.map { |machine| machine.at_xpath('NAME').text }.join(', ')} started on the host after it had lost its sanlock lease"
    end

    # When the machine last started there. OpenNebula begins a new record after each backup, new disk and the like.
    def started(machine)
      records = @cloud.show('vm', machine.at_xpath('ID').text.to_i).xpath('HISTORY_RECORDS/HISTORY').reverse
      index = records.each_cons(2).take_while { |_, before| MachineAction::ONGOING.include?(before.at_xpath('ACTION')&.text.to_i) }.size
      time(records[index])
    end

    def time(record)
      %w[STIME PSTIME RSTIME].map { |key| record.at_xpath(key)&.text.to_i }.max
    end
  end
end
