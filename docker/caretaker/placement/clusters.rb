module Placement
  # The clusters to which a machine may move: they have its networks and the datastores of its disks. Its template still names those of
  # the day when it was made or moved.
  class Clusters
    COMMANDS = { 'VNETS' => 'onecluster addvnet', 'DATASTORES' => 'onecluster adddatastore' }.freeze
    KINDS = { 'VNETS' => 'network', 'DATASTORES' => 'datastore' }.freeze

    # The document is OpenNebula's pool of clusters.
    def initialize(document)
      @places = Hash.new([])
      document.xpath('//CLUSTER').each do |cluster|
        KINDS.each_key { |kind| cluster.xpath("#{kind}/ID").each { |id| @places[[kind, id.text]] += [cluster.at_xpath('ID').text.to_i] } }
      end
    end

    # Reason why no cluster takes the machine, or nil.
    def obstacle(machine)
      kind, id = machine.parts.find { |part| @places[part].empty? }
      return "needs #{KINDS[kind]} #{id}, which is in no cluster: add it with `#{COMMANDS[kind]} CLUSTER #{id}`" if kind

      'has networks and disks that are not all in one cluster' if common(machine)&.empty?
    end

    def allow?(machine, cluster)
      # A system datastore may be in none, which means all.
      [common(machine), @places[['DATASTORES', machine.datastore]]].all? { |places| places.nil? || places.empty? || places.include?(cluster) }
    end

    private

    # Nil if it needs none.
    def common(machine)
      machine.parts.map { |part| @places[part] }.reduce(:&)
    end
  end
end
