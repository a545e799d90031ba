require 'json'
require 'monitor'
require_relative 'backups'
require_relative 'hosts'
require_relative 'item'
require_relative 'machines'
require_relative 'people'
require_relative 'rpc'

module Standin
  # oned refuses a call, for a reason with a number.
  class Refusal < StandardError
    CODES = { login: 256, missing: 1024, locked: 512, taken: 16_384, state: 2048, other: 8192 }.freeze
    attr_reader :code

    def initialize(kind, text)
      @code = CODES.fetch(kind)
      super(text)
    end
  end

  # There is no such method, or it takes other parameters.
  class Fault < StandardError; end

  # OpenNebula as far as our programs ask it: its objects, and what oned answers about them. Each cloud that a test plays is one of these;
  # tests/long/image/fakeApiFidelity.spec.ts asks a real one the same. A method such as `host_status` answers one.host.status.
  class Cloud
    include Backups
    include Hosts
    include Machines
    include People
    include Rpc

    # Element, pool, and name in a refusal, by the name in the API.
    KINDS = {
      'vm' => ['VM', 'VM_POOL', 'virtual machine'], 'host' => %w[HOST HOST_POOL host], 'image' => %w[IMAGE IMAGE_POOL image],
      'datastore' => %w[DATASTORE DATASTORE_POOL datastore], 'backupjob' => ['BACKUPJOB', 'BACKUPJOB_POOL', 'backup job'],
      'vn' => ['VNET', 'VNET_POOL', 'virtual network'], 'template' => ['VMTEMPLATE', 'VMTEMPLATE_POOL', 'virtual machine template'],
      'cluster' => %w[CLUSTER CLUSTER_POOL cluster], 'user' => %w[USER USER_POOL user], 'group' => %w[GROUP GROUP_POOL group],
      'vmgroup' => ['VM_GROUP', 'VM_GROUP_POOL', 'vm group']
    }.freeze
    # What there is at first.
    NEW = {
      'cluster' => { 0 => { fields: { 'NAME' => 'default' } } },
      'datastore' => %w[system default files].each_with_index.to_h { |name, id| [id, { fields: { 'NAME' => name, 'TYPE' => [1, 0, 2][id], 'TM_MAD' => 'local', 'TOTAL_MB' => 1000, 'FREE_MB' => 600, 'USED_MB' => 400 } }] },
      'user' => %w[oneadmin serveradmin].each_with_index.to_h { |name, id| [id, { fields: { 'NAME' => name, 'GID' => 0 } }] },
      'group' => %w[oneadmin users].each_with_index.to_h { |name, id| [id, { fields: { 'NAME' => name } }] }
    }.freeze
    # Numbers of the first objects that somebody makes.
    FIRST = { 'datastore' => 100, 'cluster' => 100, 'group' => 100, 'user' => 2 }.freeze
    # Types of parameters, after the login: numbers, booleans and texts. There may be more.
    TYPES = {
      'info' => 'i(b|$)', 'update' => 'is(i|$)', 'delete' => 'i(b|$)', 'lock' => 'ii', 'unlock' => 'i', 'chown' => 'iii', 'backup' => 'i', 'retry' => 'i',
      'host.allocate' => 'sssi', 'host.status' => 'ii', 'image.allocate' => 'si', 'datastore.allocate' => 'si', 'vn.allocate' => 'si', 'vn.reserve' => 'is',
      'vn.hold' => 'is', 'cluster.addhost' => 'ii', 'cluster.addvnet' => 'ii', 'allocate' => 's', 'vm.allocate' => 's(b|$)', 'vm.action' => 'si',
      'vm.deploy' => 'ii(b|$)', 'vm.migrate' => 'iib(b|$)', 'vm.recover' => 'ii', 'vm.restore' => 'iiii', 'vm.backupcancel' => 'i', 'vm.backup' => 'iib',
      'vmpool.info' => 'iiii', 'vmpool.infoextended' => 'iiii', 'imagepool.info' => 'iii', 'vnpool.info' => 'iii', 'templatepool.info' => 'iii',
      'backupjobpool.info' => 'iii', 'vmgrouppool.info' => 'iii', 'vmpool.infoset' => 'sb', 'acl.info' => '$'
    }.transform_values { |types| /\A#{types}/ }.freeze

    # The objects, by kind and number; what has changed something; and the seconds of its time.
    attr_reader :objects, :calls, :now

    # The settings are what it refuses, what it encrypts when it writes an object, the megabytes of new datastores, and quotas for all.
    def initialize(given = {})
      @settings = { 'objects' => NEW, 'last' => {}, 'fetched' => {}, 'refusals' => [], 'encrypted' => %w[RESTIC_PASSWORD], 'quotas' => {}, 'answers' => {}, 'room' => 8_000_000, **given }
      @objects = KINDS.keys.to_h { |kind| [kind, @settings['objects'].fetch(kind, {}).to_h { |id, item| [id.to_i, Item.load(item)] }] }
      @last = @settings['last']
      @calls, @work, @now, @turn = [], [], 0, Monitor.new
    end

    # As the state of a new one.
    def to_h
      { **@settings, 'objects' => @objects, 'calls' => @calls }
    end

    def call(method, *values)
      name = method.delete_prefix('one.')
      kind, action = name.split('.')
      check(name, action, values)
      refuse_as_ordered(name, values)
      @calls << [name, *values] unless action.start_with?('info', 'monitoring', 'sqlquery')
      return @settings['answers'][name] if @settings['answers'].key?(name)
      return send("#{kind}_#{action}", *values) if respond_to?("#{kind}_#{action}", true)
      return pool(kind.delete_suffix('pool'), *values) if action == 'info' && kind.end_with?('pool')

      raise Fault, "Method 'one.#{name}' not defined" unless KINDS.key?(kind) && respond_to?(action, true)

      send(action, kind, *values)
    end

    # What takes time is done when so much of it has passed. It passes while our programs sleep.
    def after(seconds, &work)
      @work << [@now + seconds, work]
    end

    def pass(seconds)
      @turn.synchronize do
        @now += seconds
        due, @work = @work.partition { |time, _| time <= @now }
        due.sort_by(&:first).each { |_, work| work.call }
      end
    end

    def find(kind, id)
      @objects[kind][id] or raise Refusal.new(:missing, "Error getting #{KINDS[kind][2]} [#{id}].")
    end

    # Adds an object, with the next number unless one is given.
    def add(kind, id = nil, **item)
      id ||= [@last.fetch(kind, -1), *@objects[kind].keys, FIRST.fetch(kind, 0) - 1].max + 1
      @last[kind] = [id, @last.fetch(kind, id)].max
      @objects[kind][id] = Item.new(**item)
      id
    end

    private

    def check(name, action, values)
      types = values.map { |value| { Integer => 'i', String => 's' }.fetch(value.class, 'b') }.join
      wanted = TYPES[name] || (TYPES[action] unless name.include?('pool')) || //
      raise Fault, "one.#{name} doesn't take #{types}" unless wanted.match?(types)
    end

    # By the name of a method, and by what its parameters have in them.
    def refuse_as_ordered(name, values)
      order = @settings['refusals'].find { |one| one['method'] == name && values.join(' ').match?(one.fetch('values', '')) }
      raise Refusal.new(:other, order['text']) if order
    end

    # For a change, which a lock forbids.
    def free(kind, id)
      item = find(kind, id)
      return item unless item.fields['LOCK'] || item.more.include?('<LOCK>')

      raise Refusal.new(:locked, "User [0] : #{KINDS[kind][0]} is locked. [#{id}].")
    end

    def info(kind, id, decrypt = false)
      xml(kind, id, find(kind, id), decrypt)
    end

    # The newest object comes first.
    def pool(kind, *)
      element = KINDS.fetch(kind) { raise Fault, "no pool of #{kind}" }[1]
      "<#{element}>#{seen(kind).sort_by { |id, _| -id }.map { |id, item| xml(kind, id, item) }.join}</#{element}>"
    end

    # Others than oneadmin see what is theirs.
    def seen(kind)
      @user.to_i.zero? ? @objects[kind] : @objects[kind].select { |_, item| item.uid == @user }
    end

    def xml(kind, id, item, decrypt = false)
      name = KINDS[kind][0]
      "<#{name}><ID>#{id}</ID>#{Item.tags(item.fields)}<TEMPLATE>#{Item.tags(decrypt ? item.template : item.sealed)}</TEMPLATE>#{item.more}</#{name}>"
    end

    def allocate(kind, template, *)
      attributes = Item.attributes(template)
      fields = { 'UID' => 0, 'GID' => 0, 'UNAME' => 'oneadmin', 'GNAME' => 'oneadmin', 'NAME' => name(kind, attributes.delete('NAME')) }
      add(kind, fields: fields, template: attributes, encrypted: @settings['encrypted'])
    end

    # Nobody has two objects with one name.
    def name(kind, wanted, prefix = '')
      id, = @objects[kind].find { |_, item| item.fields['NAME'] == wanted && item.uid.zero? }
      known = { 'vn' => 'NET', 'backupjob' => 'BACKUP JOB' }.fetch(kind, kind.upcase)
      id ? raise(Refusal.new(prefix.empty? ? :other : :taken, "#{prefix}NAME is already taken by #{known} #{id}.")) : wanted
    end

    def update(kind, id, template, append = 0)
      item = free(kind, id)
      item.template.clear if append.zero?
      item.template.merge!(Item.attributes(template))
      item.encrypted = @settings['encrypted']
      id
    end

    def delete(kind, id, *)
      free(kind, id)
      @objects[kind].delete(id)
      id
    end

    def lock(kind, id, *)
      find(kind, id).fields['LOCK'] = { 'LOCKED' => 1, 'OWNER' => 0, 'TIME' => Time.now.to_i }
      id
    end

    def unlock(kind, id)
      find(kind, id).fields.delete('LOCK')
      id
    end

    # -1 leaves the owner, or the group.
    def chown(kind, id, user, group)
      free(kind, id).fields.merge!({ 'UID' => user, 'GID' => group }.reject { |_, owner| owner == -1 })
      id
    end

    def cluster_allocate(name)
      add('cluster', fields: { 'NAME' => name('cluster', name, 'Error allocating a new cluster. ') })
    end

    def vn_allocate(template, *)
      id = allocate('vn', template)
      network = find('vn', id)
      network.fields['AR_POOL'] = { 'AR' => network.template.delete('AR') }.compact
      prepare(id, network)
    end

    # It has no addresses yet.
    def prepare(id, network)
      network.fields['STATE'] = 2
      after(1) { network.fields['STATE'] = 1 }
      id
    end

    def vn_reserve(parent, template)
      attributes, network = Item.attributes(template), find('vn', parent)
      fields = { **network.fields, 'UID' => 0, 'GID' => 0, 'NAME' => name('vn', attributes['NAME']), 'PARENT_NETWORK_ID' => parent }
      id = add('vn', fields: fields, template: network.template.dup)
      prepare(id, find('vn', id))
    end

    def vn_delete(id)
      raise Refusal.new(:state, 'Cannot delete virtual network. Can not remove a virtual network with leases in use') if @objects['vn'].any? { |_, one| one.fields['PARENT_NETWORK_ID'] == id }

      delete('vn', id)
    end

    def cluster_addvnet(cluster, network)
      [find('cluster', cluster), find('vn', network)]
      cluster
    end

    def system_version = '7.4.0'
  end
end
