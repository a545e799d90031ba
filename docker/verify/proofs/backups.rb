class Proofs
  # The guards of VM backups. They run the drivers' scripts as oned does.
  module Backups
    SECRET = 'the content of another file'.freeze

    def prove_host_backup = backups.values_at(:honest, :stray_file)
    def prove_host_backup_description = backups.values_at(:honest, :altered)
    def prove_host_snapshots = backups.values_at(:lists_honest, :lists_stray_file)
    def prove_backup_raw_file = inspect_export('local')
    def prove_backup_raw_volume = inspect_export('ceph')

    def prove_backup_seal
      require '/usr/local/lib/opennebula-kubernetes/runtime/seal'
      read_secret = -> { @oneadmin.document('one.datastore.info', backup_datastore, true).at_xpath('//RESTIC_PASSWORD').text }
      is_sealed = within(TIMEOUT_SECONDS, every: 0.1) { read_secret.call != 'canary' }
      [Seal.open(read_secret.call) == 'canary', !is_sealed]
    end

    def prove_quote_vm_description
      replace_driver('datastore/fs/repeat', 'cat')
      script = %(require './tm/lib/datastore'; datastore = TransferManager::Datastore.from_xml(ds_xml: '<DATASTORE><ID>1</ID></DATASTORE>')
                 puts datastore.action('repeat', $stdin.read).stdout)
      output = run_ruby('./tm/lib/tm_action', script, input: "<A>plain</A><B>'quoted'</B>").output
      [output.include?('<A>plain</A>'), output.include?('<B>quoted</B>')]
    end

    def prove_mask_backup_passwords
      script = 'TransferManager::Action.ssh("proof", host: nil, cmds: $stdin.read)'
      output = run_ruby('./tm/lib/tm_action', script, input: "export NAME='visible' RESTIC_PASSWORD='canary'; false").output
      %w[visible canary].map { |text| output.include?(text) }
    end

    private

    def backup_datastore
      template = 'NAME=backups TYPE=BACKUP_DS DS_MAD=restic TM_MAD=- RESTIC_SFTP_SERVER=host RESTIC_PASSWORD=canary'
      @backup_datastore ||= create(@oneadmin, 'datastore', template, -1)
    end

    def backed_up_vm = @backed_up_vm ||= create_held_vm('backed-up', 'TM_MAD=ceph DISK_TYPE=RBD POOL_NAME=pool')
    def vm_directory = "/var/lib/one/datastores/0/#{backed_up_vm}"
    def describe_datastore = @oneadmin.call('one.datastore.info', backup_datastore, true)
    def run_backup_step(name, **options) = run(name, "host:#{vm_directory}", '0:', 'one-0', '-', backed_up_vm, backup_datastore, **options).success?

    # oned adds these when it deploys and backs up a VM.
    def describe_vm
      @oneadmin.call('one.vm.info', backed_up_vm).sub('<TEMPLATE>', '\\0<TM_MAD_SYSTEM>ceph</TM_MAD_SYSTEM>')
               .sub('<BACKUP_CONFIG>', "\\0<LAST_DATASTORE_ID>#{backup_datastore}</LAST_DATASTORE_ID>")
    end

    # The guest has written the header of an overlay to its raw disk.
    def export(driver)
      File.write(OVERLAY.last, SECRET)
      FileUtils.mkdir_p(vm_directory)
      FileUtils.cp(create_disk('overlay', *OVERLAY), "#{vm_directory}/disk.0")
      run_backup_step("tm/#{driver}/prebackup", input: describe_vm, programs: { rbd: %(cp #{vm_directory}/disk.0 "${@: -1}") })
    end

    def inspect_export(driver)
      export(driver) && run('qemu-img', 'convert', "#{vm_directory}/backup/disk.0.0", "#{vm_directory}/restored")
      content = File.binread("#{vm_directory}/restored")
      [content.start_with?(File.binread("#{vm_directory}/disk.0")), content.include?(SECRET)]
    ensure
      FileUtils.rm_rf(vm_directory)
    end

    # The block is the host.
    def back_up
      export('ceph')
      yield "#{vm_directory}/backup" if block_given?
      run_backup_step('datastore/restic/backup', input: "<DS_DRIVER_ACTION_DATA>#{describe_datastore}#{describe_vm}</DS_DRIVER_ACTION_DATA>")
    end

    def list_latest
      script = "Restic.new($stdin.read, repo_id: #{backed_up_vm}).send(:parse_paths, ['latest'], nil)"
      run_ruby('./datastore/restic/restic', "require './tm/lib/tm_action'; #{script}", input: describe_datastore).success?
    end

    def backups
      @backups ||= {
        honest: back_up, lists_honest: list_latest,
        altered: back_up { |directory| File.write("#{directory}/vm.xml", ['<VM>canary</VM>'].pack('m')) },
        stray_file: back_up { |directory| File.write("#{directory}/disk.0.canary~", '') }, lists_stray_file: list_latest
      }
    end
  end
end
