require_relative '../runtime/clock'
require_relative '../runtime/cloud'
require_relative '../runtime/reality'
require_relative '../runtime/second_site'
require_relative '../runtime/states'
require_relative 'marker'
require_relative 'vm_summary'

module SiteRestore
  # The VMs and images in this cloud's database when planning starts, including those that an earlier run of the restore created.
  class Inventory
    extend Clock

    TERMINATION_SECONDS = 120
    BACKUP_IMAGE = '6'.freeze

    # `predecessor` is nil unless a restore has created the VM from the backup of the VM with that ID.
    Vm = Struct.new(:id, :state, :created_at, :summary, :marker, :lcm_state) do
      def terminating? = ActiveState::TERMINATING.include?(lcm_state)
      def uuid = summary['uuid'].to_s
      def predecessor = marker&.[]('vm')&.to_i
    end
    Image = Struct.new(:id, :name, :state, :source, :marker, :vm_ids, :datastore_id)

    # `vms` are the VMs that aren't terminated, by ID. `backup_images` are pairs of an XML element and its children by name. `failover` is the
    # first site's FailoverRecord.
    attr_reader :vms, :backup_images, :image_names, :datastores, :gaps, :failover

    # Reads the inventory once no requested VM's replacement is being terminated, or after a timeout. `onevm terminate` returns before the
    # VM is gone, and until then its original would count as restored.
    def self.read_after_terminations(cloud, request)
      inventory = new(cloud, request.isolated)
      terminating = inventory.restored_vms.select(&:terminating?)
      terminating.select! { |vm| request.names?(vm.predecessor, vm.summary) } if request.vms.any?
      return inventory if terminating.empty?

      within(TERMINATION_SECONDS, every: 1) { terminating.keep_if { |vm| inventory.fetch_vm(vm.id).terminating? }.empty? }
      new(cloud, request.isolated)
    end

    def initialize(cloud, isolated)
      @cloud = cloud
      @scope = isolated.to_s
      @gaps = Reality.missed(cloud)
      @failover = FailoverRecord.read(cloud, FailoverRecord::HANDED_OVER)
      @datastores = cloud.list('datastore').map { |element| Xml.index_children(element) }
      @datastore_names = @datastores.to_h { |datastore| [datastore['ID'].text.to_i, datastore['NAME'].text] }
      pool = cloud.document('vmpool.infoextended', Cloud::EVERYBODY, Cloud::ALL, Cloud::ALL, Cloud::ALL)
      @vms = pool.element_children.map { |element| read_vm(element) }.to_h { |vm| [vm.id, vm] }
      read_images
    end

    # The VMs that this restore has created.
    def restored_vms
      @restored_vms ||= vms.values.select { |vm| vm.marker && vm.marker['scope'] == @scope }
    end

    # The images that this restore has created and not yet given to a VM's owner.
    def staged_images
      @staged_images ||= @images.values.select { |image| image.marker && image.marker['scope'] == @scope }
    end

    def terminated?(id)
      @terminated ||= Hash.new { |known, key| known[key] = !vms.key?(key) && @cloud.exists?('vm', key) }
      @terminated[id]
    end

    # Returns true if an earlier run may have been interrupted while oned was creating the VM with this ID. See Check::AbandonedAllocations.
    def abandoned?(id)
      !vms.key?(id) && staged_images.any? && !terminated?(id)
    end

    def summarize(element)
      VmSummary.build(element, @datastore_names, gaps, failover.vms)
    end

    # Returns the record of a terminated VM.
    def fetch_vm(id)
      read_vm(@cloud.show('vm', id))
    end

    # Returns false if an image is deleted, is on another site's storage, or should have a file on the front-end's volume but has none.
    def image_available?(id)
      image = @images[id.to_i] or return false
      datastore = @datastore_templates.fetch(image.datastore_id, {})
      return false unless datastore[SecondSite::MARK].to_s.empty?

      !image.source.start_with?('/') || !datastore['BRIDGE_LIST'].to_s.empty? || File.exist?(image.source)
    end

    # Returns true if the VM's template or `vmBackup.onlyMarked` excludes the VM from backups.
    def opted_out?(summary)
      @only_marked = @cloud.managed('backupjob').any? { |job| job.at_xpath('TEMPLATE/MARKED_ONLY')&.text == 'YES' } if @only_marked.nil?
      summary['backup'] == 'NO' || (@only_marked && summary['backup'] != 'YES')
    end

    private

    def read_vm(element)
      fields = Xml.index_children(element)
      id, state, lcm_state, created_at = %w[ID STATE LCM_STATE STIME].map { |name| fields[name].text.to_i }
      value = Xml.index_children(fields['USER_TEMPLATE'])[Marker::ATTRIBUTE]&.text
      marker = Marker.decode(id, value)
      marker ||= Marker.decode(Marker::UNALLOCATED, value) if state == MachineState::HOLD && fields['UID'].text == '0'
      Vm.new(id, state, created_at, summarize(element), marker, lcm_state)
    end

    def read_images
      all = @cloud.everybodys('image').map { |element| [element, Xml.index_children(element)] }
      @backup_images, others = all.partition { |_, fields| fields['TYPE']&.text == BACKUP_IMAGE }
      @images = others.map { |_, fields| read_image(fields) }.to_h { |image| [image.id, image] }
      @image_names = @images.values.reject(&:marker).to_h { |image| [image.name.downcase, true] }
      @datastore_templates = @datastores.to_h { |fields| [fields['ID'].text.to_i, Xml.read_texts(fields['TEMPLATE'])] }
    end

    def read_image(fields)
      id, name, state, source, datastore_id = %w[ID NAME STATE SOURCE DATASTORE_ID].map { |key| fields[key]&.text.to_s }
      marker = Marker.decode(name, Xml.index_children(fields['TEMPLATE'])[Marker::ATTRIBUTE]&.text) if fields['UID']&.text == '0'
      Image.new(id.to_i, name, state.to_i, source, marker, Xml.read_ids(fields['VMS']), datastore_id.to_i)
    end
  end
end
