require_relative '../runtime/final_step'
require_relative 'inventory'
require_relative 'template_builder'

module SiteRestore
  # Creates a restored VM on hold, with its owner, addresses and permissions. Every step can be repeated after a kill.
  class VmCreator
    def initialize(cloud, plan, isolation)
      @cloud = cloud
      @plan = plan
      @builder = TemplateBuilder.new(cloud, plan, isolation)
    end

    # Returns the VM's ID, and adds everything that differs from the original to the entry.
    def create(entry, import, marker)
      built = @builder.build(entry, import)
      id = entry.restored&.id || allocate(entry, built, marker)
      TemplateBuilder.append(built.attributes, Marker.encode(id, marker.update(entry.dump_notes)))
      @cloud.call('vm.update', id, built.attributes.to_xml, Cloud::REPLACE)
      return id if @plan.request.isolated

      @cloud.call('vm.chmod', id, *entry.summary['permissions'])
      assign_vm(id, entry.owner)
      (import.images.values - import.reused).each { |image| assign_image(image, entry) }
      id
    end

    private

    def allocate(entry, built, marker)
      template = built.template
      entry.differences |= built.differences
      entry.missing |= built.missing
      TemplateBuilder.append(template, Marker.encode(Marker::UNALLOCATED, marker.update(entry.dump_notes)))
      delete_original(entry) if entry.original && !@plan.request.isolated
      begin
        Integer(@cloud.call('vm.allocate', template.to_xml, true))
      rescue Cloud::Refusal => e
        raise unless VmBackup::Restorer::TAKEN.match?(e.message)
        raise Problem, "its address is in use (#{e.message}). Release the address, or use --new-addresses" unless @plan.request.new_addresses?

        entry.differences << 'its addresses are in use, so it gets new ones'
        VmBackup::Addresses.drop(template)
        Integer(@cloud.call('vm.allocate', template.to_xml, true))
      end
    end

    # The original's record holds the leases and the quota that the restored VM needs. The disks are already copied at this point.
    # The marker tells a later restore that no user has terminated the VM.
    def delete_original(entry)
      original = VmBackup::Machine.new(@cloud.show('vm', entry.id))
      return if original.done?

      declared = -> { 'the first site was not declared lost' unless @plan.request.site_lost? }
      FinalStep.take("replacing VM #{entry.id}", ours: declared, still_so: -> { find_change(entry, original) }, memory: FinalStep::FINE,
                                                 way_back: FinalStep::FINE) do
        @cloud.call('vm.unlock', entry.id) if original.lock
        @cloud.update('vm', entry.id, Marker.encode(entry.id, 'replacedAt' => Marker.site_id, 'start' => entry.start?, 'lock' => entry.summary['lock']))
        @cloud.call('vm.recover', entry.id, RecoverOperation::DELETE_FROM_DATABASE)
      end
    end

    # Copying can take hours. Meanwhile the original may have failed over, or an administrator may have enabled its host again.
    def find_change(entry, original)
      return "it has moved to #{original.host}" if original.host != entry.summary['host']

      lost = @plan.lost_hosts.find { |host| host.name == original.host }
      if lost
        "its host #{lost.name} is no longer offline" unless Enrolment::Host.new(@cloud.show('host', lost.id)).offline?
      elsif may_run_on?(original.host, entry.id)
        "it may be running on #{original.host}"
      end
    end

    # A host that doesn't answer may run the VM, unless the host was deleted from OpenNebula.
    def may_run_on?(host_name, id)
      return false if @cloud.list('host').none? { |host| host.at_xpath('NAME').text == host_name }

      Check::Hypervisors.runs?(host_name, id) != false
    end

    def assign_vm(id, owner)
      @cloud.call('vm.chown', id, *owner)
    rescue Cloud::Refusal => e
      raise Problem, "VM #{id} stays on hold, because it can't be assigned to its owner: #{e.message}. Fix the cause, then run the restore again"
    end

    # A full datastore quota is no reason to keep the VM down.
    def assign_image(id, entry)
      begin
        @cloud.call('image.chown', id, *entry.owner)
      rescue Cloud::Refusal => e
        entry.differences << "image #{id} remains owned by oneadmin: #{e.message}"
      end
      @cloud.update('image', id, Marker::ATTRIBUTE => "VM #{entry.id}, backup of #{entry.backup.text}")
    end
  end
end
