require 'securerandom'
require_relative '../runtime/cloud'
require_relative '../runtime/states'
require_relative 'inventory'

module Simulation
  # Fills a simulated front-end with the cloud in the inventory. Existing objects stay, so it can go on after a stop.
  class Cloud
    LIST = { 'host' => [], 'cluster' => [], 'datastore' => [], 'group' => [], 'user' => [], 'vn' => [-2, -1, -1], 'image' => [-2, -1, -1],
             'template' => [-2, -1, -1], 'vm' => [-2, -1, -1, -1] }.freeze

    def initialize(cloud)
      @cloud = cloud
      pools = LIST.to_h { |kind, values| [kind, cloud.document("#{kind}pool.info", *values).xpath('*[ID and NAME]')] }
      @known = pools.transform_values { |pool| pool.to_h { |xml| [xml.at_xpath('NAME').text, xml.at_xpath('ID').text.to_i] } }
      # A stop may have come before they were placed.
      @held = pools['vm'].select { |xml| xml.at_xpath('STATE').text.to_i == MachineState::HOLD }.map { |xml| xml.at_xpath('NAME').text }
    end

    def fill
      clusters
      hosts
      storage
      networks
      people
      templates
      machines
    end

    # Number of objects of a kind.
    def size(kind)
      @known[kind].size
    end

    private

    # The object of this name, made by the block if there is none.
    def made(kind, name)
      @known[kind][name] ||= Integer(yield)
    end

    def allocate(kind, name, fields, *more)
      made(kind, name) { @cloud.call("#{kind}.allocate", ::Cloud.template('NAME' => name, **fields), *more) }
    end

    def clusters
      Inventory::SITES.each_key { |site| made('cluster', site) { @cloud.call('cluster.allocate', site) } }
    end

    def hosts
      Command.parallel(Inventory.hosts) do |name, site|
        id = made('host', name) { @cloud.call('host.allocate', name, 'kvm', 'kvm', @known['cluster'][site]) }
        failure = Inventory::FAILURES[name]
        @cloud.update('host', id, 'SIMULATED_FAILURE' => failure) if failure
      end
    end

    def storage
      Inventory::SITES.each_key do |site|
        allocate('datastore', "#{site}-system", { 'TYPE' => 'SYSTEM_DS', 'TM_MAD' => 'qcow2' }, @known['cluster'][site])
      end
      Inventory::DATASTORES.each do |name, (total, used)|
        size = { 'SIMULATED_TOTAL_MB' => total, 'SIMULATED_USED_MB' => used }
        id = allocate('datastore', name, { 'DS_MAD' => 'fs', 'TM_MAD' => 'qcow2', **size }, -1)
        everywhere('adddatastore', id)
      end
      Inventory::IMAGES.each do |name, size|
        source = { 'SOURCE' => "simulated-#{name}", 'FORMAT' => 'qcow2', 'SIZE' => size, 'TYPE' => 'OS' }
        allocate('image', name, source, @known['datastore'].fetch(Inventory::DATASTORES.keys.first), true)
      end
    end

    def networks
      Inventory.networks.each do |name, address, vlan|
        range = { 'TYPE' => 'IP4', 'IP' => address, 'SIZE' => 200 }
        everywhere('addvnet', allocate('vn', name, { 'VN_MAD' => '802.1Q', 'PHYDEV' => 'bond0', 'VLAN_ID' => vlan, 'AR' => range }, -1))
      end
    end

    def everywhere(action, id)
      Inventory::SITES.each_key { |site| @cloud.call("cluster.#{action}", @known['cluster'][site], id) }
    end

    # These users can't log in: their passwords are random, and aren't kept.
    def people
      Inventory::TEAMS.each do |team, people|
        group = made('group', team) { @cloud.call('group.allocate', team) }
        people.each do |name|
          user = made('user', name) { @cloud.call('user.allocate', name, SecureRandom.hex(16), '') }
          @cloud.call('user.chgrp', user, group)
        end
      end
    end

    def templates
      Inventory::SIZES.each do |name, (cores, memory)|
        allocate('template', name, { 'CPU' => cores / 2.0, 'VCPU' => cores, 'MEMORY' => memory })
      end
    end

    def machines
      Command.parallel(Inventory.machines) { |machine| run(machine) }
    end

    # The machine is placed here, so that nothing waits for the scheduler.
    def run(machine)
      name, user, group = machine.values_at(:name, :user, :group)
      return if @known['vm'].key?(name) && !@held.include?(name)

      cores, memory = Inventory::SIZES[machine[:size]]
      fields = { 'CPU' => cores / 2.0, 'VCPU' => cores, 'MEMORY' => memory, 'DISK' => { 'IMAGE_ID' => @known['image'].fetch(machine[:image]) },
                 'NIC' => { 'NETWORK_ID' => @known['vn'].fetch(machine[:network]) }, 'GRAPHICS' => { 'TYPE' => 'VNC', 'LISTEN' => '0.0.0.0' } }
      id = allocate('vm', name, fields, true)
      @cloud.call('vm.chown', id, @known['user'].fetch(user), @known['group'].fetch(group))
      return if machine[:waits]

      @cloud.call('vm.deploy', id, @known['host'].fetch(machine[:host]), false, @known['datastore'].fetch("#{machine[:site]}-system"), '')
    end
  end
end

if $PROGRAM_NAME == __FILE__
  tries = 0
  begin
    tries += 1
    cloud = Simulation::Cloud.new(Cloud.new(Oned.new(port: 2633, home: '/var/lib/one', timeout: 60)))
    cloud.fill
    puts %w[host vm vn user].map { |kind| cloud.size(kind) }.join(' ')
  rescue Problem => e
    # On a busy machine, OpenNebula can miss an object that is there ("Host no longer exists").
    retry if tries < 3
    abort "The simulated cloud can't be populated: #{e.message}"
  end
end
