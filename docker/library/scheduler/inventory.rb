require_relative '../placement/requirement'
require_relative '../runtime/acl'
require_relative '../runtime/reality'
require_relative '../runtime/states'
require_relative 'vm'

module Scheduler
  # The hosts, datastores and networks at one moment. Matches VMs to them, and builds the request that oned would send to a placer.
  class Inventory
    # No object is left for a VM, for the reason in the message.
    class Mismatch < StandardError; end

    # The IDs that a VM may use. `networks` has those of each NIC.
    Match = Struct.new(:vm, :hosts, :datastores, :networks)

    # Enabled system datastores. A shared one needs a measured size.
    SYSTEM_DATASTORES = 'DATASTORE[TYPE = 1 and STATE = 0 and (translate(TEMPLATE/SHARED, "no", "NO") = "NO" or TOTAL_MB + USED_MB + FREE_MB > 0)]'.freeze

    # @param cloud [Cloud]
    # @param zone [Integer]
    # @yieldreturn [Nokogiri::XML::Element] the hosts' latest monitoring samples
    def initialize(cloud, zone, &read_samples)
      @cloud = cloud
      @acl = Acl.new(cloud, zone)
      @read_samples = read_samples
      @pools = {}
      @selections = {}
      @hosts = load_pool('host').xpath("HOST[STATE = #{HostState::MONITORED}]").to_h { |host| [read_id(host), host] }
    end

    # @return [Hash{Integer => Array<Integer>}] the free CPU and memory of each enabled host, and its number of VMs, negated
    def measure_capacity
      @hosts.transform_values do |host|
        ['MAX_CPU - CPU_USAGE', 'MAX_MEM - MEM_USAGE', '-RUNNING_VMS'].map { |sum| host.at_xpath('HOST_SHARE').xpath(sum).to_i }
      end
    end

    # @param machine [Vm]
    # @return [Match]
    # @raise [Mismatch]
    def match(machine)
      check_placeable(machine)
      hosts = select('host', machine.owner, 'SCHED_REQUIREMENTS', machine.host_requirements) { detailed_hosts.values }
      return match_migration(machine, hosts) if machine.migration?

      datastores = select('system datastore', machine.owner, 'SCHED_DS_REQUIREMENTS', machine.datastore_requirements) do
        load_pool('datastore').xpath(SYSTEM_DATASTORES).to_a
      end
      networks = machine.network_requirements.transform_values do |requirements|
        select('network', machine.owner, "a NIC's SCHED_REQUIREMENTS", requirements) { load_pool('vn', Cloud::EVERYBODY, -1, -1).xpath('VNET').to_a }
      end
      Match.new(machine, hosts, datastores, networks)
    end

    # @param matches [Array<Match>]
    # @return [String] the input of a placer, such as OpenNebula's `rank`
    def build_request(matches)
      groups = matches.filter_map { |match| match.vm.group }.uniq.filter_map { |id| load_group(id) }
      networks = matches.flat_map { |match| match.networks.values.flatten }.uniq
      pools = {
        'VM_POOL' => matches.map { |match| match.vm.element } + load_other_members(groups, matches),
        'HOST_POOL' => detailed_hosts.values_at(*matches.flat_map(&:hosts).uniq.sort),
        'DATASTORE_POOL' => load_pool('datastore').element_children,
        'VNET_POOL' => networks.map { |id| @pools.fetch('vn').at_xpath("VNET[ID = #{id}]") },
        'VM_GROUP_POOL' => groups,
        'CLUSTER_POOL' => load_pool('cluster').element_children
      }
      parts = pools.map { |name, elements| wrap_elements(name, elements) }
      wrap('SCHEDULER_DRIVER_ACTION', [*parts, wrap('REQUIREMENTS', matches.map { |match| format_match(match) })])
    end

    private

    def load_pool(kind, *filter) = @pools[kind] ||= @cloud.document("#{kind}pool.info", *filter)
    def read_id(element) = Integer(element.at_xpath('ID').text)
    def wrap(name, parts) = "<#{name}>#{parts.join}</#{name}>"
    def wrap_elements(name, elements) = wrap(name, elements.map { |element| element.to_xml(save_with: Nokogiri::XML::Node::SaveOptions::AS_XML) })
    def wrap_ids(name, ids) = wrap(name, ids.map { |id| "<ID>#{id}</ID>" })

    def check_placeable(machine)
      raise Mismatch, 'The VM is locked. Unlock it.' if machine.locked?
      raise Mismatch, 'No host is enabled. Ask an administrator to enable one.' if @hosts.empty?

      # A VM of a restored backup may have been started since.
      restored_at = load_pool('cluster').at_xpath("CLUSTER[ID = #{Reality::CLUSTER}]/TEMPLATE/#{Reality::MARK}")&.text.to_i
      raise Mismatch, 'The database was restored. The VM starts once all hosts have been checked.' if machine.created_at <= restored_at
    end

    def match_migration(machine, hosts)
      others = hosts - [machine.host]
      raise Mismatch, 'No other host meets SCHED_REQUIREMENTS. Correct them, or add a host.' if others.empty?

      Match.new(machine, others, [machine.datastore], {})
    end

    # The VMs of a burst share their owner and requirements, so each combination is evaluated once.
    def select(kind, owner, attribute, requirements)
      ids = @selections[[kind, owner, requirements]] ||= begin
        allowed = @acl.select_allowed(yield, owner)
        raise Mismatch, "The VM's owner may use no #{kind}. Ask an administrator for access." if allowed.empty?

        expressions = requirements.map { |text| Placement::Requirement.new(text) }
        allowed.select { |object| expressions.all? { |expression| expression.met?(object) } }.map { |object| read_id(object) }
      end
      ids.any? ? ids : raise(Mismatch, "No #{kind} meets #{attribute}. Correct them, or add a #{kind}.")
    rescue Placement::Requirement::Unreadable
      raise Mismatch, "#{attribute} has a syntax error, or is too long. Correct it."
    end

    # Requirements and ranks can refer to a host's monitoring data, and to its cluster's template.
    def detailed_hosts
      @detailed_hosts ||= begin
        samples = @read_samples.call.element_children.to_h { |sample| [read_id(sample), sample] }
        templates = load_pool('cluster').element_children.to_h { |cluster| [read_id(cluster), cluster.at_xpath('TEMPLATE')] }
        @hosts.each do |id, host|
          host.xpath('MONITORING').remove
          { 'MONITORING' => samples[id], 'CLUSTER_TEMPLATE' => templates[host.at_xpath('CLUSTER_ID').text.to_i] }.compact.each do |name, source|
            host.add_child(source.dup(1, host.document)).name = name
          end
        end
      end
    end

    def load_group(id)
      @cloud.show('vmgroup', id)
    rescue Cloud::Refusal => e
      raise unless e.missing?
    end

    # Affinity depends on the hosts of a group's other VMs.
    def load_other_members(groups, matches)
      ids = groups.flat_map { |group| group.xpath('ROLES/ROLE/VMS').flat_map { |list| list.text.split(',').map(&:to_i) } }
      Vm.load_all(@cloud, ids - matches.map { |match| match.vm.id }).map(&:element)
    end

    def format_match(match)
      nics = match.networks.map { |nic, ids| wrap('NIC', ["<ID>#{nic}</ID>", wrap_ids('VNETS', ids)]) }
      wrap('VM', ["<ID>#{match.vm.id}</ID>", wrap_ids('HOSTS', match.hosts), wrap_ids('DATASTORES', match.datastores), *nics])
    end
  end
end
