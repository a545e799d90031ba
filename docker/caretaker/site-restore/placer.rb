require_relative '../placement/requirement'
require_relative '../runtime/command'
require_relative '../runtime/second_site'
require_relative 'xml'

module SiteRestore
  # Chooses the datastores and the host for each restored VM, and tracks the capacity that the plan has used.
  class Placer
    IMAGE = 0
    SYSTEM = 1
    Datastore = Struct.new(:id, :name, :type, :enabled, :clusters, :free_mb, :path, :attributes) do
      def first_site? = !attributes[SecondSite::MARK].to_s.empty?
    end
    # A VM's resources in the form that Placement::Room expects.
    Demand = Struct.new(:memory, :cpu, :disks) do
      def requirements = []
      def devices = []
      def bound_to_processor? = false
    end
    SHORTAGES = { memory: 'memory', cpu: 'CPU capacity', disk: 'disk space' }.freeze

    def initialize(inventory, survey, request)
      @request = request
      @targets = survey.targets
      @unavailable = survey.unavailable_hosts.map(&:name)
      @datastores = inventory.datastores.map { |fields| read_datastore(fields) }.sort_by(&:id).to_h { |datastore| [datastore.name, datastore] }
      @eligible = {}
    end

    # Returns the image datastore by disk ID. The hash has a default for disks that only the backup has.
    def match_datastores(summary)
      found = summary['disks'].to_h { |number, name| [number.to_i, match_datastore(name)] }
      found.default = found.values.first || match_datastore(@datastores.values.find { |datastore| datastore.type == IMAGE && !datastore.first_site? }&.name)
      found
    end

    def check_space(datastore, megabytes)
      return if datastore.free_mb.nil? || datastore.free_mb >= megabytes

      raise Problem, "it needs #{megabytes} MB in datastore #{datastore.name}, which has #{datastore.free_mb} MB left. Expand it, or use --map-datastore"
    end

    def reserve_space(datastore, megabytes)
      datastore.free_mb -= megabytes if datastore.free_mb
    end

    # Returns the host with the most free memory that fits the VM, and that host's system datastore.
    def reserve_host(summary, image_datastores, networks, megabytes)
      candidates = list_eligible_hosts(summary, image_datastores, networks).sort_by { |host, _| -host.memory }
      shortages = candidates.map do |host, system|
        demand = Demand.new(summary['memory'] * 1024, (summary['cpu'] * 100).round, system.attributes['SHARED'] == 'YES' ? 0 : megabytes)
        shortage = host.lacks(demand, nil)
        next SHORTAGES.fetch(shortage) if shortage

        host.take(demand)
        return [host, system]
      end
      raise Problem, "no host has enough free #{shortages.uniq.join(' or ')} for #{summary['memory']} MB and #{summary['cpu']} CPUs. Add a host"
    end

    private

    def read_datastore(fields)
      monitored = fields['TOTAL_MB']&.text.to_i.positive?
      Datastore.new(fields['ID'].text.to_i, fields['NAME'].text, fields['TYPE'].text.to_i, fields['STATE']&.text.to_i.zero?,
                    Xml.read_ids(fields['CLUSTERS']), (fields['FREE_MB'].text.to_i if monitored), fields['BASE_PATH']&.text, Xml.read_texts(fields['TEMPLATE']))
    end

    def match_datastore(name)
      target = @request.datastores.fetch(name, name)
      datastore = @datastores[target]
      raise Problem, "there is no image datastore named #{target}. Select one with --map-datastore #{name}=NAME" unless datastore&.type == IMAGE
      raise Problem, "datastore #{target} is on another site's storage. Select one of this site with --map-datastore #{name}=NAME" if datastore.first_site?
      return datastore unless uses_unavailable_host?(datastore)

      raise Problem, "datastore #{target} has an unavailable host in BRIDGE_LIST. Update BRIDGE_LIST, or use --map-datastore #{name}=NAME"
    end

    def uses_unavailable_host?(datastore)
      (datastore.attributes['BRIDGE_LIST'].to_s.split & @unavailable).any?
    end

    def list_eligible_hosts(summary, image_datastores, networks)
      clusters = (image_datastores + networks).map(&:clusters).reduce(:&)
      requirements = @request.ignore_requirements? ? '' : summary['requirements']
      system = @request.datastores.fetch(summary['systemDatastore'], summary['systemDatastore'])
      key = [clusters, requirements, system, image_datastores.map(&:id).uniq]
      @eligible[key] ||= find_eligible_hosts(clusters, requirements, list_system_datastores(system, image_datastores))
    end

    def find_eligible_hosts(clusters, requirements, systems)
      raise Problem, 'no host is available. Add a host, and wait until its state is "on"' if @targets.empty?

      by_cluster = clusters.to_h { |id| [id, systems.find { |system| system.clusters.include?(id) }] }.compact
      hosts = @targets.select { |host, _| by_cluster.key?(host.cluster_id) }
      raise Problem, "no available host's cluster has its networks, its datastores and a compatible system datastore. Add them to a cluster" if hosts.empty?

      select_by_requirements(hosts, requirements).map { |host, _| [host, by_cluster[host.cluster_id]] }
    end

    def select_by_requirements(hosts, requirements)
      eligible = hosts.select { |_, element| Placement::Requirement.new(requirements).met?(element) }
      raise Problem, "no available host meets its SCHED_REQUIREMENTS (#{requirements[0, 200]}). Use --ignore-requirements" if eligible.empty?

      eligible
    rescue Placement::Requirement::Unreadable => e
      raise Problem, "its SCHED_REQUIREMENTS can't be parsed (#{e.message}). Use --ignore-requirements"
    end

    # Returns the usable system datastores, the one with the given name first. one.vm.deploy would also accept a disabled datastore.
    def list_system_datastores(name, image_datastores)
      usable = @datastores.values.select do |system|
        available = system.type == SYSTEM && system.enabled && !system.first_site? && !uses_unavailable_host?(system)
        available && image_datastores.all? { |images| compatible?(images, system) }
      end
      usable.partition { |system| system.name == name }.flatten(1)
    end

    # An image datastore has a CLONE_TARGET_ attribute for each other transfer driver that it supports.
    def compatible?(images, system)
      own, other = [images, system].map { |datastore| datastore.attributes['TM_MAD'].to_s.upcase }
      allowed = images.attributes['COMPATIBLE_SYS_DS'].to_s.scan(/\d+/).map(&:to_i)
      (own == other || images.attributes.key?("CLONE_TARGET_#{other}")) && (allowed.empty? || allowed.include?(system.id))
    end
  end
end
