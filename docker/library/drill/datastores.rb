require 'json'
require 'shellwords'
require_relative '../runtime/clock'
require_relative '../runtime/cloud'
require_relative '../runtime/program'
require_relative '../runtime/reality'
require_relative '../runtime/second_site'

module Drill
  # The datastores of a disaster recovery drill, on the front-end's volume and on the hosts' local disks. A drill can't use the restored datastores,
  # which may be on storage that production uses, such as a Ceph cluster.
  class Datastores
    include Clock

    IMAGE = '0'.freeze
    SYSTEM = '1'.freeze
    # Seconds that OpenNebula may take to monitor a new datastore.
    MONITORING_TIMEOUT = 600
    # A failover continues with the same IDs as a drill. The IDs of datastores and networks name directories and bridges on the hosts, so the drill
    # skips this many.
    SKIPPED_IDS = 1_000_000
    # Arguments: a system datastore's directory, then VM IDs. OpenNebula reports a VM as deleted before its driver has stopped the VM, so the script
    # waits for the driver, and then removes what the driver has left. After a failover, a production VM can have the same ID, but another directory.
    CLEAR_HOST = <<~'SCRIPT'.freeze
      set -e
      directory=$1 && shift
      for id; do
        while [ -e "$directory/$id" ] && ((SECONDS < 120)); do echo waiting && sleep 1; done
      done
      domains=$(virsh -c qemu:///system list --name)
      for id; do
        if grep -qx "one-$id" <<<"$domains" && [[ $(virsh -c qemu:///system dumpxml "one-$id") == *"/${directory##*/}/$id/"* ]]; then
          virsh -c qemu:///system destroy "one-$id"
        fi
        rm -rf "${directory:?}/$id"
      done
      if [ "$(ls -A "$directory" 2>/dev/null)" = .monitor ]; then rm "$directory/.monitor"; fi
      [ ! -d "$directory" ] || rmdir --ignore-fail-on-non-empty "$directory"
    SCRIPT

    def initialize(cloud, site)
      @cloud = cloud
      @name = "drill-#{site}"
    end

    # Returns the name of the new image datastore, by the name of each restored image datastore.
    def create
      @cloud.call('system.sql', "UPDATE pool_control SET last_oid = last_oid + #{SKIPPED_IDS} WHERE tablename IN ('datastore_pool', 'network_pool')", false)
      restored = @cloud.list('datastore').group_by { |datastore| datastore.at_xpath('TYPE').text }
      restored.fetch(SYSTEM, []).each { |datastore| @cloud.call('datastore.enable', read_id(datastore), false) }
      allocate('NAME' => "#{@name}-system", 'TYPE' => 'SYSTEM_DS', 'TM_MAD' => 'local')
      images = allocate('NAME' => @name, 'TYPE' => 'IMAGE_DS', 'DS_MAD' => 'fs', 'TM_MAD' => 'local')
      within(MONITORING_TIMEOUT, every: 1) { @cloud.show('datastore', images).at_xpath('TOTAL_MB').text.to_i.positive? } or
        raise Problem, "OpenNebula can't monitor datastore #{images}. See the oned log for the reason"
      restored.fetch(IMAGE, []).to_h { |datastore| [datastore.at_xpath('NAME').text, @name] }
    end

    # Returns the S3 locations of the first site's VM backups, each as "ENDPOINT/BUCKET/PREFIX".
    def list_first_site_buckets
      marked = @cloud.list('datastore').select { |datastore| datastore.at_xpath("TEMPLATE/#{SecondSite::MARK}")&.text == SecondSite::CURRENT }
      marked.map { |datastore| %w[ENDPOINT BUCKET].filter_map { |name| datastore.at_xpath("TEMPLATE/RESTIC_S3_#{name}")&.text&.chomp('/') }.join('/') } - ['']
    end

    # Removes the drill's VMs and their disks from the hosts. Raises if a host that has had one of those VMs can't be reached.
    def clear_hosts
      system = @cloud.list('datastore').find { |datastore| datastore.at_xpath('NAME').text == "#{@name}-system" } or return
      vms = list_vms(read_id(system))
      Command.parallel(vms.group_by { |vm| read_history(vm, 'HOSTNAME') }.to_a) do |host, own|
        arguments = [system.at_xpath('BASE_PATH').text.shellescape, *own.map { |vm| read_id(vm).to_s }]
        result = Command.ssh(host, 'bash', '-s', '--', *arguments, input: CLEAR_HOST)
        raise Problem, "the drill's VMs can't be removed from #{host}: #{result.reason}" unless result.success?
      end
    end

    private

    # Returns the VMs whose last placement is on a system datastore, also terminated ones. An old cloud has too many VMs to list them all.
    def list_vms(datastore)
      ids = @cloud.select_ids("vm_pool WHERE oid IN (SELECT vid FROM history WHERE body LIKE '%<DS_ID>#{datastore}</DS_ID>%')")
      vms = ids.each_slice(500).flat_map { |some| @cloud.document('vmpool.infoset', some.join(','), false).element_children }
      vms.select { |vm| read_history(vm, 'DS_ID') == datastore.to_s }
    end

    def read_id(element)
      Integer(element.at_xpath('ID').text)
    end

    def read_history(element, field)
      element.at_xpath("HISTORY_RECORDS/HISTORY[last()]/#{field}")&.text
    end

    def allocate(attributes)
      first, *others = @cloud.list('cluster').map { |cluster| read_id(cluster) }
      id = Integer(@cloud.call('datastore.allocate', Cloud.template(attributes), first))
      others.each { |cluster| @cloud.call('cluster.adddatastore', cluster, id) }
      id
    end
  end
end

# `create` prints the time of the front-end's backup, in seconds since 1970, the datastore mapping for the site restore, and the first site's buckets.
if $PROGRAM_NAME == __FILE__
  Program.run do
    site = SecondSite.read_id(Dir.home) or raise Problem, "this front-end wasn't restored at a second site, so it can't run a drill"
    cloud = Cloud.new(Oned.new(port: 2633, timeout: 120), patience: 300)
    datastores = Drill::Datastores.new(cloud, site)
    case ARGV
    when ['create']
      puts JSON.generate(backupTime: Reality.missed(cloud).last.first, datastores: datastores.create, buckets: datastores.list_first_site_buckets)
    when ['clear-hosts'] then datastores.clear_hosts
    else raise Problem, 'usage: datastores.rb create | clear-hosts'
    end
  end
end
