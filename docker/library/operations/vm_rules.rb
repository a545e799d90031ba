require_relative '../runtime/states'

module Operations
  # Decides from what the hosts show how to settle a VM. README.md has the reasons.
  module VmRules
    # The history actions of cold migrations that power the VM off instead of saving it.
    POWEROFF_MIGRATIONS = %w[48 49].freeze
    # The history actions that detach a disk or a NIC.
    DETACH_ACTIONS = %w[22 24].freeze
    NO_ACTION = '0'.freeze
    # The actions of the transfer drivers that run again in a state. The other transfers move the VM.
    TRANSFER_ACTIONS = {
      'PROLOG' => %w[clone ln mkimage mkswap], 'EPILOG' => %w[mvds delete], 'MIGRATE' => %w[premigrate postmigrate failmigrate]
    }.freeze

    # @param views [Hash{String => Hosts::View}] what each of the VM's hosts shows
    # @param restored_at [Integer] the last time that a restored database knows nothing about, or 0
    # @return [Decision]
    def decide(views, restored_at)
      @source_view, @view = views.values_at(source, host)
      obstacle = find_obstacle(views)
      return obstacle if obstacle
      return decide_restored if changed_at <= restored_at

      choose_steps
    end

    private

    def find_obstacle(views)
      return advise("Only KVM VMs settle automatically. #{ask_operator("the VM on #{host}")}") unless %w[kvm qemu].include?(read_current('VM_MAD'))

      views.each do |name, view|
        return advise_unreachable(name, view.error) if view.error

        work = list_work(view)
        return postpone("It settles once this work on #{name} has ended: #{work.first(5).join(', ')}. If the work hangs, stop it there.") if work.any?
      end
      advise("It settles once you unlock the VM with #{format_command("onevm unlock #{id}")}.") if read('LOCK/LOCKED').to_i.positive?
    end

    def list_work(view)
      # A backup job waits for a reader forever.
      return view.processes if view.job.nil? || view.job == 'Backup'

      [*view.processes, "libvirt's job \"#{view.job}\""]
    end

    def stopping? = state.start_with?('SAVE', 'SHUTDOWN') && !migrating?

    # The operation may have finished after the backup, and others may have followed. Recording that the VM still runs changes nothing on its host.
    def decide_restored
      return plan(:fail_operation) if stopping? && @view.state == 'running'
      return advise_dispatch if state == 'LCM_INIT'

      advise("This state may come from a restored backup. #{describe_restored_remedy}")
    end

    def choose_steps
      case state
      when 'LCM_INIT' then decide_dispatch
      when /\A(PROLOG|EPILOG)/ then decide_transfer
      when /\ABOOT/ then decide_boot
      when /\A(SAVE|SHUTDOWN)/ then decide_stop
      when 'MIGRATE' then decide_live_migration
      when /\ABACKUP/ then plan(:clean_backup, :fail_operation)
      when /\ACLEANUP/ then decide_cleanup
      when /\AHOTPLUG/ then decide_hotplug
      else advise(describe_remedy)
      end
    end

    # oned stopped between accepting a deployment and starting it. Only a VM that never had disks can start over.
    def decide_dispatch
      first_deployment = read_current('SEQ') == '0'
      host_untouched = @view.files.empty? && !@view.domain?
      return plan(:recreate) if first_deployment && host_untouched

      advise_dispatch
    end

    def decide_transfer
      # oned boots the VM even if it fails to store the state BOOT.
      return plan(:connect_network, :record_deploy_id, :confirm_boot) if %w[PROLOG PROLOG_UNDEPLOY].include?(state) && @view.state == 'running' && booted?
      return advise_stray_domain if @view.domain? || @source_view.domain?

      if state == 'PROLOG'
        return advise("The VM has already run, so a retry would overwrite its disks. Start it with #{format_recovery('success')}.") if booted?
        return advise_volumes if list_drivers.any?(/\Afs_lvm/)
      end
      plan_transfer(:repeat)
    end

    def booted? = @view.files.include?("deployment.#{read_current('SEQ')}")

    def decide_cleanup
      return advise_stray_domain if @view.domain?

      plan(:confirm)
    end

    def decide_boot
      return advise_stray_domain if source != host && @source_view.domain?
      return plan(:connect_network, :record_deploy_id, :confirm) if @view.state == 'running'
      return advise("The domain is #{@view.state} on #{host}. It settles once you resume or stop #{domain} there with `virsh`.") if @view.domain?

      script = find_unguarded(%w[vmm/kvm], %w[deploy restore])
      return advise_unguarded(script) if script

      # In this state, oned's retry looks for a checkpoint.
      state == 'BOOT_UNDEPLOY' ? plan(:repeat_after_failure) : plan(:repeat)
    end

    # oned's retry would turn a graceful shutdown into a forced one.
    def decide_stop
      return advise_stray_domain if source != host && @view.domain?
      return plan(:fail_operation) if @source_view.domain?
      return plan(:clean_network, :confirm) if state.start_with?('SHUTDOWN') || POWEROFF_MIGRATIONS.include?(read_current('ACTION'))

      script = find_unguarded(%w[vmm/kvm], %w[save])
      return advise_unguarded(script) if script

      plan(:verify_save_driver, :repeat)
    end

    def decide_live_migration
      return advise_datastore_migration if source == host

      case [@source_view.state, @view.state]
      in ['running', nil] then plan_transfer(:repeat)
      in [String, nil] then plan(:fail_operation)
      in [nil, 'running' | 'paused'] then finish_live_migration
      in [nil, nil] then advise("The VM runs on neither host. If its newest complete disks are on #{host}, run #{format_recovery('success')}. " \
                                "If they are on #{source}, run #{format_recovery('failure')}.")
      else advise("The domain is #{@source_view.state || 'absent'} on #{source} and #{@view.state} on #{host}. It settles once you stop the " \
                  "instance that isn't in use with `virsh destroy #{domain}`.")
      end
    end

    # With local disks, the VM arrives paused, and the driver then copies the disks that have internal snapshots.
    def finish_live_migration
      if @view.state == 'paused' && @element.at_xpath('TEMPLATE/SNAPSHOT')
        return advise("The VM is paused on #{host}, and its snapshots may be only on #{source}. Copy its qcow2 disks from there to keep them. " \
                      "It settles once you run `virsh resume #{domain}` on #{host}.")
      end

      plan_transfer(:connect_network, :resume_domain, :clean_network, :clean_source, :confirm)
    end

    def decide_hotplug
      case state
      when /\AHOTPLUG_SAVEAS/, 'HOTPLUG_PROLOG_POWEROFF' then plan(:fail_operation)
      when 'HOTPLUG_EPILOG_POWEROFF' then persistent_hotplug? ? advise_detached_image : plan(:confirm)
      when 'HOTPLUG', 'HOTPLUG_NIC' then decide_live_hotplug
      else advise(describe_remedy)
      end
    end

    # oned recovers a detach like an attach: a success keeps the device, and a failure removes it.
    def decide_live_hotplug
      return advise(describe_remedy) unless @view.domain?

      device = read('TEMPLATE/DISK[ATTACH="YES"]/TARGET | TEMPLATE/NIC[ATTACH="YES"]/MAC')
      if device.empty?
        state == 'HOTPLUG_NIC' ? advise(describe_remedy) : plan(:record_error, :confirm)
      elsif @view.devices.include?(device)
        decide_present_device
      else
        decide_absent_device
      end
    end

    def decide_present_device
      steps = []
      steps << :connect_network if state == 'HOTPLUG_NIC'
      steps << :record_error if detaching?
      plan(*steps, :confirm)
    end

    def decide_absent_device
      return plan(:fail_operation) unless detaching?
      return advise_detached_image if persistent_hotplug?

      plan(:reject)
    end

    def detaching?
      action = read_current('ACTION')
      action = read_previous('ACTION') if action == NO_ACTION
      DETACH_ACTIONS.include?(action)
    end

    def persistent_hotplug? = read('TEMPLATE/DISK[ATTACH="YES"]/SAVE').casecmp?('yes')

    def list_drivers = [read_current('TM_MAD'), *@element.xpath('TEMPLATE/DISK/TM_MAD').map(&:text)].uniq

    # Plans steps that run transfer scripts again, unless one of those scripts is unsafe to repeat.
    def plan_transfer(*steps)
      script = find_unguarded(list_drivers.map { |driver| "tm/#{driver}" }, TRANSFER_ACTIONS.fetch(state, %w[mv]))
      script ||= find_unguarded(%w[vmm/kvm], %w[migrate migrate_local]) if state == 'MIGRATE'
      return advise_unguarded(script) if script

      plan(*steps)
    end

    def describe_restored_remedy
      case state
      when 'HOTPLUG', 'HOTPLUG_NIC' then describe_remedy
      when /\ABACKUP/ then "End the backup with #{format_recovery('failure')}, and check again."
      else ask_operator("the VM's domain and disks")
      end
    end

    def describe_remedy
      case state
      when 'RESTORE' then "Some disks may be restored and others not. Run #{format_recovery('failure')}, and repeat the restore before you start the VM."
      when /\ADISK_/ then ask_operator("the #{state.include?('RESIZE') ? 'size' : 'snapshots'} of the disk in #{directory} on #{host} with `qemu-img info -U`")
      when 'HOTPLUG_SNAPSHOT' then ask_operator("`virsh snapshot-list #{domain}` on #{host}")
      when 'HOTPLUG_RESIZE' then ask_operator("`virsh dominfo #{domain}` on #{host}")
      else "To keep the device that has ATTACH=YES in the VM's template, run #{format_recovery('success')}. To remove it, run #{format_recovery('failure')}."
      end
    end

    def advise_unreachable(name, reason)
      postpone("It settles once #{name} can be inspected (#{reason}). If that host is gone for good, make sure that it is powered off. " \
               "#{ask_operator("the VM's domain and disks on the other hosts")}")
    end

    def advise_stray_domain
      advise("The VM runs on #{@source_view.domain? ? source : host}, which this state doesn't allow. " \
             "It settles once you shut it down there with `virsh shutdown #{domain}`.")
    end

    def advise_datastore_migration
      advise("Run `virsh domblklist #{domain}` on #{host}. If all disks are in #{directory}, run #{format_recovery('success')}. If none is, run " \
             "#{format_recovery('retry')}. Otherwise first move the others there with `virsh blockcopy --pivot`.")
    end

    def advise_detached_image
      disk = "#{directory}/disk.#{read('TEMPLATE/DISK[ATTACH="YES"]/DISK_ID')}"
      keep, remove = state == 'HOTPLUG' ? %w[success failure] : %w[failure success]
      advise("The persistent image may lack the newest data. If #{disk} exists on #{host}, run #{format_recovery(keep)}, power the VM off, and " \
             "detach the disk again. Otherwise run #{format_recovery(remove)}.")
    end

    def advise_dispatch
      advise("OpenNebula can't continue this deployment. First copy the VM's directory from the system datastore. Then start the VM with new " \
             "disks: run #{format_recovery('recreate')}, followed by #{format_recovery('success')}.")
    end

    def advise_unguarded(script)
      advise("Repeating #{script} may destroy data, because it is custom or lacks our patch. #{ask_operator("the VM's domain and disks")}")
    end

    def advise_volumes
      advise("A retry fails if a logical volume exists. The VM hasn't run yet, so delete its volumes lv-one-#{id}-* in the volume group " \
             "vg-one-#{read_current('DS_ID')} with `lvremove` on #{host}. Then run #{format_recovery('retry')}.")
    end

    def ask_operator(subject)
      "Inspect #{subject}. If the operation took effect, run #{format_recovery('success')}. Otherwise run #{format_recovery('failure')}."
    end

    def format_recovery(option) = format_command("onevm recover --#{option} #{id}")
  end
end
