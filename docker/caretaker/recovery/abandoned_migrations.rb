require 'base64'
require_relative '../check/hypervisors'
require_relative '../placement/machine'
require_relative '../runtime/clock'
require_relative '../undo/database'

module Recovery
  # Rolls back migrations that oned recorded but never started. oned stores the target host before the migrating state, so a kill or a
  # leader change in between leaves a VM that seems to run on the target. Powering it off and on would then start a second instance.
  #
  # No API call ends such a migration. This stores the missing state, and oned's handling of a failed live migration then restores the
  # host, its capacity, the VNC port and the quotas.
  class AbandonedMigrations
    include Clock

    # Seconds in which oned handles a failed migration.
    TIMEOUT = 30
    # Joins the running and unknown VMs with their last two history records, if the older one is open. Once oned has closed that, it
    # releases the source host's capacity, which a rollback wouldn't restore.
    TABLES = 'vm_pool vm JOIN history target ON target.vid = vm.oid AND target.seq = (SELECT MAX(seq) FROM history WHERE vid = vm.oid) ' \
             'JOIN history source ON source.vid = vm.oid AND source.seq = target.seq - 1 ' \
             "WHERE vm.state = #{MachineState::ACTIVE} AND vm.lcm_state IN (#{ActiveState::RUNNING}, #{ActiveState::UNKNOWN}) AND source.etime = 0".freeze

    # @param cloud [Cloud]
    def initialize(cloud)
      @cloud = cloud
    end

    # Lists the running VMs whose previous history record is open, which is otherwise true only during a migration.
    # @return [Array<Integer>]
    def find_running
      @cloud.select_ids("#{TABLES} AND vm.lcm_state = #{ActiveState::RUNNING}")
    end

    # Rolls the VM's last migration back, unless it has started. The outcome is logged.
    # @param id [Integer]
    # @return [Boolean] false if the attempt failed and should be repeated
    def roll_back(id)
      body, source, target = read_rows(id)
      return true unless body && abandoned?(id, source, target)

      mark(id, body, target['SEQ'])
      # oned has overwritten the mark if it has started the migration after all.
      return read_rows(id).nil? unless marked?(id)

      fail_migration(id)
      puts "VM #{id}: rolled back the interrupted migration from #{source['HOSTNAME']} to #{target['HOSTNAME']}"
      true
    rescue Problem => e
      puts "VM #{id}: failed to roll back an interrupted migration: #{e.message}"
      false
    end

    private

    def query(statement)
      @cloud.document('system.sqlquery', statement).xpath('RESULT/ROW')
    end

    # Returns the VM's XML and the fields of its last two history records, or nil if `TABLES` doesn't select the VM.
    def read_rows(id)
      row = query("SELECT vm.body AS vm, source.body AS source, target.body AS target FROM #{TABLES} AND vm.oid = #{id}").first or return
      body, *records = row.element_children.map { |column| Base64.decode64(column.text) }
      [body, *records.map { |record| parse(record).element_children.to_h { |field| [field.name, field.text] } }]
    end

    def parse(xml)
      Nokogiri::XML(xml, &:huge).root
    end

    # An administrator may have moved the VM to the recorded host, as `check` advises.
    def abandoned?(id, source, target)
      return false unless target['RSTIME'] == '0'
      return true if source['HID'] == target['HID']

      runs = Check::Hypervisors.runs?(target['HOSTNAME'], id)
      raise Problem, "#{target['HOSTNAME']} can't be asked whether it runs the VM: #{runs}" if runs.is_a?(String)

      puts "VM #{id}: keeping the interrupted migration to #{target['HOSTNAME']}, because the VM runs there" if runs
      !runs
    end

    # oned stores the history record before the VM, which may therefore still refer to the previous one.
    def mark(id, body, sequence)
      vm = parse(body)
      raise Problem, "the VM is locked. Run `onevm unlock #{id}`, and don't power the VM off" if Placement::Machine.new(vm).locked?

      vm.at_xpath('LCM_STATE').content = ActiveState::MIGRATE
      vm.at_xpath('HISTORY_RECORDS/HISTORY/SEQ').content = sequence
      Undo::Writer.new(@cloud).exchange('vm_pool', "oid = #{id}", 'body', body, vm.to_xml(save_with: Nokogiri::XML::Node::SaveOptions::AS_XML))
    end

    # oned writes the state to the body and to a column. Only the mark makes them differ.
    def marked?(id)
      await_writes(id)
      body, = read_rows(id)
      body && Placement::Machine.new(parse(body)).migrating?
    end

    # oned takes the VM's lock before it rejects the deletion of a snapshot that can't exist.
    def await_writes(id)
      @cloud.call('vm.snapshotdelete', id, -1)
    rescue Cloud::Refusal => e
      raise if e.leaderless?
    end

    def fail_migration(id)
      @cloud.call('vm.recover', id, RecoverOperation::FAILURE)
      return if within(TIMEOUT, every: 0.1) { !Placement::Machine.new(@cloud.show('vm', id)).migrating? }

      raise Problem, "the VM is still migrating after #{TIMEOUT} s. Run `onevm recover --failure #{id}`"
    end
  end
end
