require_relative '../runtime/second_site'
require_relative '../site-restore/xml'
require_relative 'site'

module Failover
  # What a planned failover leaves behind, beside the excluded VMs. Whatever has data blocks the failover until the operator accepts it.
  class Leftovers
    # The bits of an ACL rule's resource for "the VM with this ID".
    ONE_VM = 0x11_0000_0000
    LOCAL_DRIVERS = %w[local ssh].freeze

    # `vms` are those that move. `has_image_backups` is true if the front-end's backups include its images.
    def initialize(cloud, site, vms, has_image_backups:)
      @cloud = cloud
      @site = site
      @vms = vms
      @has_image_backups = has_image_backups
    end

    # `accepted` has names such as image:12, or image:all.
    def describe(accepted)
      with_data = (list_images + list_snapshots).map do |name, text|
        { name: name, text: text, blocking: ([name, name.sub(/\d+\z/, 'all')] & accepted).empty? }
      end
      with_data + list_memberships.map { |name, text| { name: name, text: text, blocking: false } }
    end

    private

    def list_images
      datastores = @cloud.list('datastore').to_h { |datastore| [datastore.at_xpath('ID').text.to_i, datastore] }
      # The disks of a VM move with it, or stay with an excluded one.
      attached = @site.all.flat_map { |vm| vm.summary['images'].slice(*vm.summary['disks'].keys).values }.tally
      @cloud.everybodys('image').filter_map do |element|
        image = SiteRestore::Xml.read_texts(element)
        next if image['PERSISTENT'] == '1' && attached.key?(image['ID'])
        next unless left?(image, datastores[image['DATASTORE_ID'].to_i])

        ["image:#{image['ID']}", "the #{'persistent ' if image['PERSISTENT'] == '1'}image #{image['NAME']} of #{image['UNAME']}, in #{image['DATASTORE']}"]
      end
    end

    # An image on another site's storage, or whose file an earlier failover has lost, has no data here.
    def left?(image, datastore)
      return false if image['DATASTORE_ID'].to_i == @site.datastore
      return false if image['SOURCE'].to_s.empty?
      return false if SecondSite.marked?(datastore)
      return true unless on_front_end?(datastore)
      return false if @has_image_backups

      File.exist?(image['SOURCE'])
    end

    def on_front_end?(datastore)
      template = SiteRestore::Xml.read_texts(datastore.at_xpath('TEMPLATE'))
      LOCAL_DRIVERS.include?(template['TM_MAD']) && template['BRIDGE_LIST'].to_s.empty? && !template['NFS_AUTO_ENABLE'].to_s.casecmp?('YES')
    end

    def list_snapshots
      @vms.select(&:snapshots_of_user?).map { |vm| ["snapshots:#{vm.id}", "the snapshots of #{vm}"] }
    end

    def list_memberships
      resources = @cloud.document('acl.info').xpath('ACL/RESOURCE').map { |resource| resource.text.to_i(16) }
      with_rules = resources.select { |resource| resource.allbits?(ONE_VM) }.map { |resource| resource & 0xffff_ffff }.tally
      @vms.flat_map do |vm|
        service = vm.text('USER_TEMPLATE/SERVICE_ID')
        job = [vm.job, @site.record.vms.dig(vm.id, 'job')].find { |id| ![nil, -1, @site.job_id].include?(id) }
        [(["service:#{vm.id}", "the membership of #{vm} in OneFlow service #{service.to_i}"] if service),
         (["job:#{vm.id}", "the membership of #{vm} in backup job #{job}"] if job),
         (["acl:#{vm.id}", "the ACL rules that name #{vm}"] if with_rules.key?(vm.id))].compact
      end
    end
  end
end
