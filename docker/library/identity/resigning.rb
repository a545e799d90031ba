require_relative '../admission/backups'
require_relative '../runtime/program'
require_relative '../site-restore/marker'

module Identity
  # Replaces the signatures in the database after the key has changed. A note names the key that has signed them, so each former key is
  # trusted for one pass, and never again.
  class Resigning
    TABLES = { 'vm' => 'vm_pool', 'image' => 'image_pool', 'vn' => 'network_pool' }.freeze
    ATTRIBUTES = [Admission::Approvals::ATTRIBUTE, SiteRestore::Marker::ATTRIBUTE].freeze

    # @param cloud [Cloud]
    def initialize(cloud)
      @cloud = cloud
      @notes = Notes.new(cloud)
      @cache = {}
    end

    # It can be interrupted and repeated.
    def run
      signer = @notes.read(Admission::Approvals::SIGNER)
      return if signer == Key.current.id

      @former = signer ? Key.list.find { |key| key.id == signer } : Key.oned
      if @former
        replacements = TABLES.keys.flat_map { |kind| plan(kind) }
        # The API can't change a locked object. oned undoes a replacement if it writes the object at that moment, so each is made twice.
        (replacements * 2).each { |replacement| @cloud.replace_text(*replacement) }
      else
        puts "the key #{signer} is missing, so its signatures no longer count. `check` lists the VMs that can't start again"
      end
      record_retentions unless signer
      @notes.write(Admission::Approvals::SIGNER, Key.current.id)
    end

    private

    # A database of 0.1.0 or of another installation has no notes yet, so nothing can tell who has set these.
    def record_retentions
      ids = @cloud.select_ids("vm_pool WHERE state <> #{MachineState::DONE} AND body LIKE '%<KEEP_LAST>%' AND body NOT LIKE '%<KEEP_LAST><![CDATA[0]%'")
      ids.each { |id| Admission::Backups.new(Admission::Machine.load(@cloud, id)).record_retention }
    end

    def plan(kind)
      ids = @cloud.select_ids("#{TABLES[kind]} WHERE #{ATTRIBUTES.map { |name| "body LIKE '%<#{name}>%'" }.join(' OR ')}")
      ids.flat_map do |id|
        list_replacements(@cloud.show(kind, id)).map { |signatures| [TABLES[kind], id, *signatures] }
      rescue Cloud::Refusal => e
        e.missing? ? [] : raise
      end
    end

    def list_replacements(object) = SiteRestore::Marker.list_replacements(object, @former).merge(object.name == 'VM' ? list_approvals(object) : {})

    # An approval is stored when its VM starts, so a VM that has never started can't have received one from this front-end.
    def list_approvals(element)
      machine = Admission::Machine.new(@cloud, element, @cache)
      return {} if machine.new?

      machine.approvals.list_replacements(@former) do |attribute|
        puts "VM #{machine.id} keeps its approved #{Admission::Machine.name_attribute(attribute)}, which no administrator's template has"
      end
    end
  end
end

if $PROGRAM_NAME == __FILE__
  $stdout.sync = true
  Program.run { Identity::Resigning.new(Cloud.new(Oned.new(port: 2633, timeout: 60), patience: 60)).run }
end
