require 'net/http'

module Standin
  # What oned does with images, datastores and backup jobs.
  module Backups
    STORES = { 'IMAGE_DS' => 0, 'SYSTEM_DS' => 1, 'FILE_DS' => 2, 'BACKUP_DS' => 3 }.freeze
    READY, LOCKED, FAILED = 1, 4, 5
    BACKUP, SAVING = 6, { 3 => 69, 8 => 70 }.freeze
    LISTS = %w[UPDATED_VMS OUTDATED_VMS BACKING_UP_VMS ERROR_VMS].freeze

    # Adds a backup of a machine, as OpenNebula keeps it.
    def add_backup(machine, store, job: nil, snapshot: '5eed0000', time: Time.now.to_i)
      fields = { 'UID' => find('vm', machine).uid, 'NAME' => "#{machine} backup", 'TYPE' => BACKUP, 'STATE' => READY, 'DATASTORE_ID' => store, 'REGTIME' => time, 'SIZE' => 5 }
      add('image', fields: { **fields, 'SOURCE' => snapshot, 'VMS' => { 'ID' => [machine] } }, template: { 'BACKUP_JOB_ID' => job }.compact)
    end

    private

    def datastore_allocate(template, *)
      attributes = Item.attributes(template)
      raise Refusal.new(:other, 'No DS_MAD in template.') unless attributes['DS_MAD']

      missing = (%w[RESTIC_PASSWORD] if attributes['DS_MAD'] == 'restic').to_a.find { |name| attributes[name].to_s.empty? }
      raise Refusal.new(:other, "Datastore template is missing the \"#{missing}\" attribute or it's empty.") if missing

      id = allocate('datastore', template)
      item = find('datastore', id)
      item.fields.merge!('TYPE' => STORES.fetch(item.template['TYPE'], 0), 'TOTAL_MB' => 0, 'TM_MAD' => item.template['TM_MAD'])
      after(5) { item.fields['TOTAL_MB'] = @settings['room'] }
      id
    end

    def image_allocate(template, store, *)
      find('datastore', store)
      attributes = Item.attributes(template)
      name = name('image', attributes.delete('NAME'), 'Error allocating a new image. ')
      fields = { 'UID' => 0, 'GID' => 0, 'UNAME' => 'oneadmin', 'NAME' => name, 'TYPE' => 0, 'STATE' => LOCKED, 'REGTIME' => Time.now.to_i, 'DATASTORE_ID' => store }
      id = add('image', fields: fields, template: attributes.except('TYPE', 'SIZE'))
      after(1) { fetch(find('image', id)) }
      id
    end

    def fetch(image)
      path = image.template['PATH']
      @settings['fetched'][image.fields['NAME']] = Net::HTTP.get(URI(path)) if path
      image.fields['STATE'] = READY
    rescue SystemCallError, IOError
      image.fields['STATE'] = FAILED
    end

    def backupjob_allocate(template)
      claim(Item.attributes(template)['BACKUP_VMS'], nil)
      allocate('backupjob', template).tap do |id|
        find('backupjob', id).fields.merge!('LAST_BACKUP_TIME' => 0, **LISTS.to_h { |list| [list, { 'ID' => [] }] })
      end
    end

    def backupjob_update(id, template, append = 0)
      claim(Item.attributes(template)['BACKUP_VMS'], id)
      update('backupjob', id, template, append).tap { forget_unlisted(find('backupjob', id)) }
    end

    # A machine that leaves the job leaves its results too, so `retry` no longer takes it.
    def forget_unlisted(job)
      listed = job.template['BACKUP_VMS'].to_s.split(',')
      job.fields.values_at(*LISTS).grep(Hash).each { |list| list['ID']&.select! { |machine| listed.include?(machine.to_s) } }
    end

    # No machine is in two jobs.
    def claim(machines, job)
      machines.to_s.split(',').each do |machine|
        other = job_of(machine.to_i)
        next if other.nil? || other == job

        raise Refusal.new(:other, "#{'Cannot update template. ' if job}Unable to add VM #{machine} to Backup Job #{job || (@objects['backupjob'].keys.max + 1)}. It's already in Backup Job #{other}")
      end
    end

    def job_of(machine)
      @objects['backupjob'].find { |_, job| job.template['BACKUP_VMS'].to_s.split(',').include?(machine.to_s) }&.first
    end

    def backupjob_backup(id)
      job = free('backupjob', id)
      job.fields.merge!('LAST_BACKUP_TIME' => Time.now.to_i, **LISTS.to_h { |list| [list, { 'ID' => [] }] })
      begin_backups(id, job, job.template['BACKUP_VMS'].to_s.split(','))
    end

    def backupjob_retry(id)
      job = free('backupjob', id)
      begin_backups(id, job, job.fields['ERROR_VMS']['ID'].slice!(0..))
    end

    # A machine that is gone waits for ever.
    def begin_backups(id, job, machines)
      job.fields['OUTDATED_VMS']['ID'] |= machines
      after(1) { machines.each { |machine| save(machine, id, job) if @objects['vm'].key?(machine.to_i) } }
      id
    end

    # The new history record inherits the previous action, and has no running time if the VM is off.
    def record_backup(machine)
      action = machine.records.last.to_h.fetch('ACTION', 0)
      put(machine, machine.host, 50)
      machine.records.last.then { |record| record.merge!('ACTION' => action, 'RETIME' => machine.state == 3 ? 0 : record['RSTIME']) }
    end

    def save(number, id, job)
      machine = find('vm', number.to_i)
      job.fields['OUTDATED_VMS']['ID'].delete(number)
      record_backup(machine)
      return add_backup(number.to_i, job.template['DATASTORE_ID'].to_i, job: id).then { job.fields['UPDATED_VMS']['ID'] << number } unless machine.plays['fails']

      job.fields['ERROR_VMS']['ID'] << number
      job.template['ERROR'] = "#{Time.now.ctime} : #{machine.plays['fails']}"
    end

    def vm_backup(id, store, *)
      raise Refusal.new(:other, 'Unable to start an individual backup for the Virtual Machine, it is part of Backup Job ID -1') if job_of(id)
      raise Refusal.new(:state, 'Datastore needs to be of type BACKUP') unless find('datastore', store).fields['TYPE'].to_i == STORES['BACKUP_DS']

      machine = free('vm', id)
      former = machine.state
      record_backup(machine)
      machine.become(SAVING.fetch(former))
      after(2) do
        add_backup(id, store)
        machine.become(former == 3 ? 3 : 0, former)
      end
      id
    end

    def vm_backupcancel(id)
      machine = free('vm', id)
      raise Refusal.new(:other, "Could not cancel backup for VM #{id}, no backup in progress") unless SAVING.value?(machine.lcm)

      machine.become(SAVING.key(machine.lcm) == 3 ? 3 : 0, SAVING.key(machine.lcm))
      id
    end

    def vm_restore(id, image, *)
      machine = free('vm', id)
      find('image', image)
      raise Refusal.new(:state, 'Could not restore VM, it must be in poweroff') unless machine.state == 8

      fails?(machine)
      id
    end
  end
end
