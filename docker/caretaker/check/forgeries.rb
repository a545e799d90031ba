require_relative '../monitoring/attributes'
require_relative '../recovery/marker'
require_relative 'rule'

module Check
  # Stored values that the monitoring proxy would remove from a report. With an earlier image, anyone who reached the port could set them.
  class Forgeries < Rule
    # The attribute of a cluster that lists the host attributes which an administrator has set. No report can change a cluster.
    TRUSTED = 'TRUSTED_HOST_ATTRIBUTES'.freeze
    WARNING = 'If no administrator set this, treat the host as compromised.'.freeze

    def initialize(picture, cloud)
      super(picture, nil)
      @cloud = cloud
    end

    def findings
      [*find_host_attributes, *find_deploy_ids]
    end

    private

    def find_host_attributes
      # Once VM failover has started, it rewrites its attributes from what the hosts answer over SSH.
      names = Monitoring::Attributes::DOMAIN + (Recovery::Marker.set?(@cloud) ? [] : Monitoring::Attributes::FENCING)
      trusted = @cloud.list('cluster').to_h { |cluster| [read(cluster, 'ID'), read(cluster, "TEMPLATE/#{TRUSTED}").upcase.scan(/\w+/)] }
      @cloud.list('host').filter_map do |host|
        found = (names - trusted.fetch(read(host, 'CLUSTER_ID'), [])).reject { |name| read(host, "TEMPLATE/#{name}").empty? }
        describe_host(read(host, 'ID').to_i, read(host, 'NAME'), read(host, 'CLUSTER'), found) unless found.empty?
      end
    end

    def describe_host(id, name, cluster, found)
      find('host-attributes', nil, [name], "#{name} has attributes that control its domains or fencing, and that a forged report may have set: #{list(found)}.",
           "Review them with `#{ONE} onehost show #{id}`. #{WARNING} `#{COMMAND} --repair` removes them. To keep them, list their names in the " \
           "attribute #{TRUSTED} of cluster #{cluster}.",
           object: name, repair: ["remove #{list(found)} from host #{name}"], place: ->(cloud) { remove_attributes(cloud, id, found) })
    end

    # oned can remove an attribute only by replacing the whole template.
    def remove_attributes(cloud, id, names)
      template = cloud.show('host', id).at_xpath('TEMPLATE')
      template.element_children.select { |attribute| names.include?(attribute.name) }.each(&:remove)
      cloud.call('host.update', id, template.to_xml(save_with: 0), Cloud::REPLACE)
      nil
    end

    def find_deploy_ids
      @picture.each_settled.filter_map do |vm|
        deploy_id = read(vm.element, 'DEPLOY_ID')
        next if deploy_id.empty? || Monitoring::Attributes.valid_deploy_id?(deploy_id, vm.id)

        find('invalid-deploy-id', vm, [vm.host_name],
             "The DEPLOY_ID of #{vm.name} isn't the name of its domain, and any operation on the VM would pass it to a shell.",
             "Treat the VM's host as compromised. The host's next state report corrects the value of a running VM. Otherwise run " \
             "`#{ONE} onedb change-body vm --id #{vm.id} /VM/DEPLOY_ID one-#{vm.id}`.")
      end
    end

    def read(element, path)
      element.at_xpath(path)&.text.to_s
    end
  end
end
