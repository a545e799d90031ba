require 'shellwords'
require_relative '../check/host_repair'
require_relative '../runtime/clock'
require_relative '../runtime/states'

module Operations
  # The steps that settle a VM. Each can be repeated, and the one that changes the VM's state comes last, so that a kill loses nothing.
  module VmSteps
    include Clock

    SCRIPTS_REMOTE_DIR = '/run/one/scripts-remote-dir'.freeze

    def confirm = recover(RecoverOperation::SUCCESS)
    def reject = recover(RecoverOperation::FAILURE)
    def repeat = recover(RecoverOperation::RETRY)
    def connect_network = run_network_drivers(host, 'post', domain)
    def clean_network = run_network_drivers(source, 'clean')
    def clean_source = run_transfer_driver('postmigrate', source, host, directory, input: encode(@element))
    def resume_domain = (run_virsh('resume') if @view.state == 'paused')
    def record_error = @cloud.update('vm', id, 'ERROR' => "#{Time.now.ctime}: #{state}: #{Operation::MESSAGE}")

    def fail_operation
      record_error
      reject
    end

    # oned takes a first boot's DEPLOY_ID from the driver's answer. Without one, a termination succeeds and leaves the domain running.
    def record_deploy_id
      return unless reload.deploy_id.empty?

      @cloud.store_deploy_id(id)
      raise Problem, "oned has changed the VM's record meanwhile" if reload.deploy_id.empty?
    end

    # No API call leads from a transfer to RUNNING without another boot, so this first stores the state that oned has dropped.
    def confirm_boot
      stored, missing = [read('LCM_STATE'), ActiveState::BOOTS.first].map { |code| "'<LCM_STATE>#{code}</LCM_STATE><PREV_STATE>'" }
      @cloud.call('system.sql', "UPDATE vm_pool SET body = REPLACE(body, #{stored}, #{missing}) WHERE oid = #{id}", false)
      raise Problem, "oned has changed the VM's state meanwhile" unless reload.state == 'BOOT'

      confirm
    end

    # No driver ends the cleanup of a deployment that never began.
    def recreate
      recover(RecoverOperation::RECREATE)
      await_change
      confirm if reload.state == 'CLEANUP_RESUBMIT'
    end

    def repeat_after_failure
      fail_operation
      await_change
      @cloud.update('vm', id, 'ERROR' => '')
      repeat
    end

    # Without the patch, a repeated save replaces the checkpoint with an empty file.
    def verify_save_driver
      return if Command.ssh(source, ['grep', '-q', 'prepare_checkpoint', "#{read_scripts_directory}/vmm/kvm/save"].shelljoin).success?

      raise Problem, "#{source} doesn't have the current drivers. Run #{format_command("onehost sync --force #{source}")}"
    end

    # A backup may have frozen or paused the guest, and redirected its writes to overlays.
    def clean_backup
      run_virsh('domjobabort') if @view.job
      freeze_mode = read('BACKUPS/BACKUP_CONFIG/FS_FREEZE')
      resume_domain if freeze_mode == 'SUSPEND'
      try_cleanup { run_virsh('domfsthaw') } if freeze_mode == 'AGENT' && @view.state
      merge_overlays if @view.files.any?(%r{\Atmp/})
      disks = @element.xpath('TEMPLATE/DISK/DISK_ID').map(&:text).join(':')
      # `postbackup_live` would try to merge the overlays again, and then leave the backup's files.
      try_cleanup { run_transfer_driver('postbackup', "#{host}:#{directory}", disks, domain, '-', input: @element.to_xml) }
    end

    private

    def recover(operation) = @cloud.call('vm.recover', id, operation)
    def encode(element) = [element.to_xml(save_with: Nokogiri::XML::Node::SaveOptions::AS_XML)].pack('m0')
    def read_scripts_directory = File.read(SCRIPTS_REMOTE_DIR).chomp
    def run_virsh(command) = run_on(host, ['virsh', '--connect', 'qemu:///system', command, domain])

    def merge_overlays
      problem = Check::HostRepair.ask(host, merge: [["#{read_current('DS_ID')}/#{id}"]])
      raise Problem, "failed to merge the backup's overlays, so don't power the VM off: #{problem}" if problem
    end

    def await_change
      within(30, every: 0.1) { reload.state != state } or raise Cloud::Silence, "oned didn't end the state #{state}"
    end

    # These steps fail if the backup hadn't come that far.
    def try_cleanup
      yield
    rescue Problem => e
      puts "#{self}: skipped a cleanup step of the backup: #{e.message}"
    end

    def run_on(name, words, input: '')
      result = Command.ssh(name, words.shelljoin, input: input)
      raise Problem, "#{words.first} failed on #{name}: #{result.reason}" unless result.success?
    end

    def run_transfer_driver(action, *arguments, input:)
      script = "#{Guards::REMOTES}/tm/#{read_current('TM_MAD')}/#{action}"
      result = Command.run(script, *arguments, id, read_current('DS_ID'), input: input, silence: Command::SILENCE)
      raise Problem, "#{script} failed: #{result.reason}" unless result.success?
    end

    def run_network_drivers(name, action, *arguments)
      # The drivers read the first history record that they find.
      description = @element.dup
      description.xpath('HISTORY_RECORDS/HISTORY[position() < last()]').remove
      drivers = @element.xpath('TEMPLATE/*[self::NIC or self::NIC_ALIAS or self::PCI]/VN_MAD').map(&:text).uniq.grep(/\A\w[\w.-]*\z/)
      drivers.each { |driver| run_on(name, ["#{read_scripts_directory}/vnm/#{driver}/#{action}", *arguments, name], input: encode(description)) }
    end
  end
end
