require 'base64'
require_relative '../undo/database'
require_relative 'inventory'

module SiteRestore
  # Releases what an interrupted one.vm.allocate has left. oned stores a new VM's leases and image references before the VM itself, so a
  # kill or a leader change can leave them with a VM that never existed. The API can't release them, so this edits the database rows.
  class AbandonedAllocations
    # A lease in the database is the VM's ID with this type flag.
    VM_LEASE = 1 << 36
    MAX_ATTEMPTS = 3

    def initialize(cloud, isolated)
      @cloud = cloud
      @inventory = Inventory.new(cloud, isolated)
    end

    def release
      # A restore allocates a VM only after staging its images.
      return if @inventory.staged_images.empty?

      networks, images = [list_lease_holders, @inventory.staged_images.to_h { |image| [image.id, image.vm_ids] }].map do |holders|
        holders.transform_values { |ids| ids.select { |id| @inventory.abandoned?(id) } }.reject { |_, ids| ids.empty? }
      end
      return if networks.empty? && images.empty?

      await_allocations
      networks.each { |id, vm_ids| edit_row('network_pool', id, vm_ids) { |body, missing| remove_leases(body, missing) } }
      images.each { |id, vm_ids| edit_row('image_pool', id, vm_ids) { |body, missing| remove_users(body, missing) } }
    end

    private

    def list_lease_holders
      @cloud.everybodys('vn').to_h do |element|
        id = element.at_xpath('ID').text.to_i
        [id, @cloud.show('vn', id).xpath('AR_POOL/AR/LEASES/LEASE/VM').map { |vm| vm.text.to_i }.reject(&:negative?)]
      end
    end

    # A VM that a user is creating right now doesn't exist yet either. oned allocates one VM at a time, so an allocation that it rejects
    # for its missing MEMORY returns only after the earlier ones have ended.
    def await_allocations
      @cloud.call('vm.allocate', Cloud.template('NAME' => 'site-restore-barrier'), true)
    rescue Cloud::Refusal => e
      raise if e.leaderless?
    end

    # The update has no effect if oned has changed the row meanwhile, and oned may overwrite it, so the row is read again.
    def edit_row(table, id, vm_ids)
      missing = vm_ids.reject { |vm_id| @cloud.exists?('vm', vm_id) }
      MAX_ATTEMPTS.times do
        former = read_body(table, id)
        body = Nokogiri::XML(former, &:huge).root
        return unless yield(body, missing)

        warn "releasing the references of VM #{missing.join(', ')}, which was never created, in row #{id} of #{table}"
        Undo::Writer.new(@cloud).exchange(table, "oid = #{id}", 'body', former, body.to_xml(save_with: Nokogiri::XML::Node::SaveOptions::AS_XML))
      end
      raise Problem, "row #{id} of #{table} keeps changing, so the references of VM #{missing.join(', ')} can't be released. Run the restore again"
    end

    def read_body(table, id)
      Base64.decode64(@cloud.document('system.sqlquery', "SELECT body FROM #{table} WHERE oid = #{id}").at_xpath('RESULT/ROW/body64').text)
    end

    # Returns true if the network has changed. ALLOCATED has pairs of an address's index and its lease.
    def remove_leases(network, vm_ids)
      changed = network.xpath('AR_POOL/AR/ALLOCATED').select do |allocated|
        released, kept = allocated.text.split.each_slice(2).partition { |_, lease| vm_ids.include?(lease.to_i - VM_LEASE) }
        allocated.content = kept.join(' ') if released.any?
      end
      remove_ids(network.xpath('UPDATED_VMS/ID'), vm_ids)
      changed.any?
    end

    # Returns true if the image has changed.
    def remove_users(image, vm_ids)
      return false if remove_ids(image.xpath('VMS/ID'), vm_ids).empty?

      remaining = image.xpath('VMS/ID').size
      image.at_xpath('RUNNING_VMS').content = remaining
      image.xpath('STATE | PREV_STATE').each { |state| state.content = ImageState::READY } if remaining.zero?
      true
    end

    def remove_ids(elements, ids)
      elements.select { |element| ids.include?(element.text.to_i) }.each(&:remove)
    end
  end
end
