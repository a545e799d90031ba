require_relative '../runtime/acl'
require_relative 'rule'

module Check
  # What a migrated cloud, or one from an earlier release, may still have open to every user.
  class Exposures < Rule
    NETWORKS = Acl::REQUESTS.fetch('VNET').first
    # USE, MANAGE and ADMIN. CREATE opens nothing.
    ACCESS = 0b111

    # @param picture [Picture]
    # @param cloud [Cloud]
    def initialize(picture, cloud)
      super(picture, nil)
      @cloud = cloud
    end

    # @return [Array<Finding>]
    def findings = [*find_consoles, *find_networks]

    private

    def find_consoles
      machines = @picture.each_settled.select { |machine| @picture.sightings(machine.id).values.any?(&:exposed) }
      return if machines.empty?

      ids = machines.map(&:id).sort.join(',')
      [find('open-consoles', nil, machines.map(&:host_name), "The console of VM #{ids} listens on every address of its host.",
            "Run `#{ONE} onevm poweroff #{ids}`, and then `#{ONE} onevm resume #{ids}`.", involved: machines)]
    end

    def find_networks
      rules = @cloud.document('acl.info').xpath('ACL').select { |rule| opens_networks?(rule) }
      return if rules.empty?

      ids = rules.map { |rule| rule.at_xpath('ID').text }.join(',')
      commands = [*rules.filter_map { |rule| rewrite(rule) }.map { |rule| "oneacl create '#{rule}'" }, "oneacl delete #{ids}"]
      [find('open-networks', nil, [], "ACL rule #{ids} lets users who aren't administrators use every network.",
            "Share each network with its group: `#{ONE} onevnet chgrp NETWORK GROUP` and `#{ONE} onevnet chmod NETWORK 640`. " \
            "Then run #{commands.map { |command| "`#{ONE} #{command}`" }.join(', ')}.")]
    end

    def opens_networks?(rule)
      user, resource, rights = %w[USER RESOURCE RIGHTS].map { |name| rule.at_xpath(name).text.hex }
      resource.allbits?(NETWORKS | Acl::ALL) && rights.anybits?(ACCESS) && ![Acl::INDIVIDUAL, Acl::GROUP].include?(user)
    end

    # Returns the rule for its other kinds of objects, if it has any.
    def rewrite(rule)
      user, resources, *rest = rule.at_xpath('STRING').text.split
      others = resources.delete_suffix('/*').split('+') - ['NET']
      [user, "#{others.join('+')}/*", *rest].join(' ') if others.any?
    end
  end
end
