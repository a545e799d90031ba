require_relative '../admission/approvals'
require_relative '../runtime/second_site'
require_relative '../runtime/states'
require_relative 'attempt'
require_relative 'disk_server'
require_relative 'machine_template'
require_relative 'names'
require_relative 'nvram'
require_relative 'progress'
require_relative 'remains'
require_relative 'saved_machine'

module VmBackup
  # Makes a virtual machine, or a single disk, from a backup. The disks become images, and nothing that exists is changed. OpenNebula's
  # `oneimage restore` only makes images and a template, and reads no second copy.
  class Restorer
    IMAGE_DS = '0'.freeze
    POLL = 3
    # Parts of OpenNebula's errors for an address, and for a name, that is in use.
    TAKEN = /lease/.freeze
    NAMED = /already taken/.freeze
    TRIES = 5
    # OpenNebula's driver unpacks this into the folder of a machine before it starts.
    STATE = 'TPM_STATE'.freeze
    # Attributes by which we know what is ours. The owner of the original may have written them, or somebody before.
    OURS = [Attempt::MARK, STATE, Remains::MARK, 'MANAGED_BY', 'LOCK_REASON'].join(' | ').freeze

    # With a PURPOSE, what it makes is deleted with the other remains of it.
    def initialize(cloud, listener = Listener.new, purpose: nil)
      @cloud, @listener, @purpose = cloud, listener, purpose
    end

    # The ID of the new machine, which starts. It gets the owner of the ORIGINAL, if that is known. The block may change the machine's
    # template and what its owner has written, both elements of XML.
    def restore(backup, name, original = nil, &change)
      saved, owner = SavedMachine.of(@cloud, backup), original&.owner
      Attempt.run(@cloud) do |attempt|
        attempt.read(backup)
        images = import(backup, saved.disks, datastore_for(original), name, attempt)
        template, notes = templates_of(saved, name, images, owner, attempt, &change)
        renew_approvals(notes, original) if original
        machine = attempt.machine(start(template))
        @cloud.call('vm.update', machine, notes.to_xml, Cloud::REPLACE)
        attempt.finish(origin(backup)) { |id| @purpose ? Remains.mark(@purpose, id) : {} }
        images.each_value { |image| give_image(image, owner) }
        give_machine(machine, owner)
        @cloud.call('vm.action', 'release', machine)
        machine
      end
    end

    # The ID of a new image with one disk.
    def restore_disk(backup, number, name, original = nil)
      disk = SavedMachine.of(@cloud, backup).disk(number)
      Attempt.run(@cloud) do |attempt|
        attempt.read(backup)
        import(backup, [disk], datastore_for(original), name, attempt).values.first.tap do |image|
          attempt.finish(origin(backup))
          give_image(image, original&.owner)
        end
      end
    end

    # An image datastore: that of the machine's disks if it is still there.
    def datastore_for(machine = nil)
      stores = @cloud.list('datastore').select { |one| one.at_xpath('TYPE').text == IMAGE_DS && !SecondSite.marked?(one) }.map { |one| one.at_xpath('ID').text.to_i }
      raise Problem, 'there is no image datastore: create one first' if stores.empty?

      ((machine&.image_datastores || []) & stores).first || stores.min
    end

    # Waits until OpenNebula has stored an image. It forgets that when it restarts or changes its leader.
    def await(id)
      began, term = @cloud.interruptions, @cloud.read_term
      loop do
        image = @cloud.show('image', id)
        state = image.at_xpath('STATE').text.to_i
        return if state == ImageState::READY
        raise Problem, "OpenNebula can't store disks: #{Cloud.reason(image.at_xpath('TEMPLATE/ERROR')&.text) || "image #{id} is in an error state"}" if state == ImageState::ERROR
        raise Problem, 'OpenNebula was restarted while storing a disk: run the same command again' if @cloud.interruptions > began
        raise Problem, 'the leader changed while storing a disk: run the same command again' if @cloud.read_term != term

        sleep POLL
      end
    end

    private

    def origin(backup)
      "virtual machine #{backup.machine}, backup of #{backup.text}"
    end

    # The image of each disk, by the disk's number.
    def import(backup, disks, datastore, name, attempt)
      # Each is read from the backup, and then OpenNebula copies it.
      progress = Progress.new(@listener, disks.sum(&:size), times: 2)
      disks.to_h do |disk|
        attributes = { 'TYPE' => disk.number.zero? ? 'OS' : 'DATABLOCK', 'PERSISTENT' => 'YES', **attempt.mark }
        image = offer(backup, disk, attempt, progress, copies_beside(datastore, attempt)) do |place, sent|
          made = attempt.image(allocate(datastore, "#{name}-disk-#{disk.number}", { **attributes, **place }))
          progress.count(disk.size, sent) { await(made) }
          made
        end
        [disk.number, image]
      end
    end

    # How often a disk is on the file system of the attempt's folder, which may have the datastore too.
    def copies_beside(datastore, attempt)
      images = "#{Datastore::FOLDERS}/#{datastore}"
      File.exist?(images) && File.stat(images).dev == File.stat(attempt.folder).dev ? 2 : 1
    end

    # Runs the block with attributes that say where OpenNebula finds a disk.
    def offer(backup, disk, attempt, progress, times)
      return yield(backup.driver_place(disk), -> { 0 }) if disk.ceph?

      file = "#{attempt.folder}/disk"
      disk.write(file, progress, times: times)
      DiskServer.offer(file) { |server| yield({ 'PATH' => server.address }, server.method(:sent)) }
    ensure
      FileUtils.rm_f(file) if file
    end

    # Another user may take the name at the same moment, and MySQL doesn't tell "Büro" from "Buro".
    def allocate(datastore, name, attributes)
      refused ||= []
      free = Names.free(name, Names.taken(@cloud, 'image') + refused)
      Integer(@cloud.call('image.allocate', Cloud.template('NAME' => free, **attributes), datastore))
    rescue Problem => e
      retry if NAMED.match?(e.message) && (refused << free).size < TRIES
      raise
    end

    # Both are elements of XML: the template of the new machine, and what its owner has written.
    def templates_of(saved, name, images, owner, attempt)
      description = saved.description
      made = MachineTemplate.new(@cloud, description, images, owner&.first)
      shared = description.xpath('TEMPLATE/DISK[SHAREABLE="YES"]/DISK_ID').map { |number| "disk #{number.text} is a copy, and no longer shared with other VMs" }
      (made.losses + shared).each { |loss| @listener.tell("note: #{loss}") }
      # libvirt runs only one domain with each UUID, and a test runs beside the original.
      made.element.xpath('OS/UUID').remove if @purpose
      # OneGate would let the guest act as oneadmin.
      made.element.xpath('CONTEXT/TOKEN').each(&:remove) if owner.nil?
      yield made.element, made.notes if block_given?
      # Another user may have restored it meanwhile.
      free = Names.free(name, Names.taken(@cloud, 'vm', owner&.first))
      add(made.element, 'NAME' => free, **attempt.mark)
      made.notes.xpath(OURS).each(&:remove)
      add(made.notes, STATE => Nvram.files(made.nvram, free, saved.tpm), **attempt.mark)
      [made.element, made.notes]
    end

    # The key may have changed since the backup, and then only the original has valid signatures.
    def renew_approvals(notes, original)
      stored = notes.at_xpath(Admission::Approvals::ATTRIBUTE) or return
      stored.content = (stored.text.split | original.text("USER_TEMPLATE/#{stored.name}").to_s.split).join(' ')
    end

    def add(template, attributes)
      Nokogiri::XML(Cloud.template(attributes.compact)).root.element_children.each { |element| template.add_child(element) }
    end

    # On hold, until it has its owner.
    def start(template)
      Integer(@cloud.call('vm.allocate', template.to_xml, true))
    rescue Problem => e
      raise unless TAKEN.match?(e.message)

      @listener.tell("the VM's addresses are no longer free, so it gets new ones")
      Addresses.drop(template)
      Integer(@cloud.call('vm.allocate', template.to_xml, true))
    end

    # A quota may be in the way, and that can wait.
    def give_image(id, owner)
      @cloud.call('image.chown', id, *owner) if owner
    rescue Problem => e
      @listener.tell("note: image #{id} remains owned by oneadmin: #{e.message}")
    end

    # With oneadmin as its owner, the guest could do by OneGate what oneadmin may do. So it doesn't start then.
    def give_machine(id, owner)
      @cloud.call('vm.chown', id, *owner) if owner
    rescue Problem => e
      raise Problem, "VM #{id} is restored but on hold, because it can't be assigned to its owner: #{e.message}. Fix the cause, then run " \
                     "`onevm chown #{id} #{owner.join(' ')}` and `onevm release #{id}`"
    end
  end
end
