require_relative '../runtime/belonging'
require_relative '../runtime/cloud'
require_relative 'machine'

module Check
  # Locks machines in danger by OpenNebula's own lock, which refuses every step to everybody, and unlocks them when the danger is gone. Their
  # owners can write any mark into their templates, so what is locked here stands in oneadmin's.
  class Guard
    ONEADMIN = 0
    NOTES, REASON = 'CHECK_LOCKS', 'LOCK_REASON'
    # Everything, as `onevm lock --all`.
    LEVEL = 4
    # Seconds between the note and the lock.
    NEAR = 120

    # Hosts are those that had something of the machine when it was locked.
    Note = Struct.new(:machine, :time, :hosts) do
      def self.read(text)
        machine, time, *hosts = text.split
        new(machine.to_i, time.to_i, hosts)
      end

      def to_s
        [machine, time, *hosts].join(' ')
      end

      # True if the lock is the one that was noted, and not a person's later one.
      def of?(lock)
        lock && Belonging::OURSELVES.include?(lock.first.to_s) && (lock.last - time).abs <= NEAR
      end
    end

    def initialize(cloud)
      @cloud = cloud
      text = cloud.show('user', ONEADMIN).at_xpath("TEMPLATE/#{NOTES}")&.text.to_s
      @notes = text.split(';').map { |part| Note.read(part) }
    end

    # Returns the numbers of the machines that are locked now.
    def keep(findings, picture)
      dangers = findings.select(&:danger?).reverse.flat_map { |finding| finding.machines.map { |machine| [machine.id, finding] } }.to_h
      over, still = @notes.partition { |note| over?(note, picture) && !dangers.key?(note.machine) }
      over.each { |note| picture.machines[note.machine]&.then { |machine| release(machine, note) } }
      write(still)
      dangers.select { |id, finding| picture.machines[id].held? || close(finding, id) }.keys
    end

    # Locks a machine, unless it is locked. Returns false if it can't be, since a person has locked it in part. The note and the reason come first,
    # since a locked machine can't be changed.
    def close(finding, id = finding.machine.id)
      now = current(id)
      return now.held? if now.lock

      write(@notes.reject { |note| note.machine == id } + [Note.new(id, Time.now.to_i, finding.hosts)])
      @cloud.update('vm', id, REASON => finding.sentence)
      @cloud.call('vm.lock', id, LEVEL, true)
      true
    rescue Cloud::Refusal => e
      warn "VM #{id} can't be locked: #{e.message}"
      false
    end

    # Unlocks a machine that was locked here.
    def open(machine)
      note = @notes.find { |one| one.machine == machine.id } or return
      release(current(machine.id), note)
      write(@notes - [note])
    end

    private

    # True if nothing keeps this look from seeing the danger.
    def over?(note, picture)
      !picture.known?(note.machine) || (picture.settled.include?(note.machine) && note.hosts.all? { |host| picture.compared?(host) })
    end

    def release(machine, note)
      return unless note.of?(machine.lock)

      @cloud.call('vm.unlock', machine.id)
      @cloud.update('vm', machine.id, REASON => '')
    end

    def current(id)
      Machine.new(@cloud.show('vm', id))
    end

    def write(notes)
      return if notes == @notes

      @notes = notes
      @cloud.update('user', ONEADMIN, NOTES => notes.join(';'))
    end
  end
end
