require_relative 'cloud'

# Decides which objects a VM's owner may use, as oned does for its scheduler. oned has no API call that answers this question.
class Acl
  # The bits of a rule. The lowest 32 hold an ID.
  INDIVIDUAL, GROUP, ALL, CLUSTER = (32..35).map { |bit| 1 << bit }
  SELECTOR = (1 << 36) - 1
  USE = 1
  MANAGE = 2
  # The resource type and the required right, by the name of an object's XML element.
  REQUESTS = { 'HOST' => [1 << 37, MANAGE], 'VNET' => [1 << 38, USE], 'VMTEMPLATE' => [1 << 41, USE], 'DATASTORE' => [1 << 44, USE] }.freeze

  Rule = Struct.new(:user, :resource, :rights, :zone)

  # @param cloud [Cloud]
  # @param zone [Integer]
  def initialize(cloud, zone)
    @cloud = cloud
    @zone = zone
    @subjects = {}
  end

  # @param objects [Array<Nokogiri::XML::Element>] hosts, datastores, networks or VM templates
  # @param owner [Array(Integer, Integer)] the VM's user and group
  # @return [Array<Nokogiri::XML::Element>] those that the owner may use
  def select_allowed(objects, owner)
    return objects if owner.include?(0)

    subjects = @subjects[owner.first] ||= list_subjects(owner.first)
    own_rules = rules.select { |rule| subjects.include?(rule.user) }
    objects.select { |object| !object.at_xpath('LOCK/LOCKED') && (permitted?(object, subjects) || granted?(object, own_rules)) }
  end

  # @param template [Nokogiri::XML::Element]
  # @return [Boolean] true if a permission or a rule lets others than its owner change it
  def delegated?(template)
    !template.at_xpath('self::*[PERMISSIONS/OTHER_M = 1 or (PERMISSIONS/GROUP_M = 1 and GID != 0)]').nil? || granted?(template, rules, MANAGE)
  end

  private

  def rules
    @rules ||= begin
      all = @cloud.document('acl.info').xpath('ACL').map { |rule| Rule.new(*%w[USER RESOURCE RIGHTS ZONE].map { |name| rule.at_xpath(name).text.hex }) }
      all.select { |rule| rule.zone.allbits?(ALL) || rule.zone == INDIVIDUAL | @zone }
    end
  end

  # A deleted user may use nothing.
  def list_subjects(user)
    [ALL, INDIVIDUAL | user, *encode(@cloud.show('user', user), 'GROUPS/ID', GROUP)]
  rescue Cloud::Refusal => e
    e.missing? ? [] : raise
  end

  # Hosts have no permissions.
  def permitted?(object, subjects)
    { 'OWNER' => encode(object, 'UID', INDIVIDUAL), 'GROUP' => encode(object, 'GID', GROUP), 'OTHER' => [ALL] }.any? do |name, users|
      (users & subjects).any? && object.at_xpath("PERMISSIONS/#{name}_U")&.text == '1'
    end
  end

  def granted?(object, rules, right = REQUESTS.fetch(object.name).last)
    type = REQUESTS.fetch(object.name).first
    selectors = encode(object, 'ID', INDIVIDUAL) + encode(object, 'GID', GROUP)
    # Rules for all networks, or for those of a cluster, exclude reservations.
    selectors += [ALL, *encode(object, 'CLUSTER_ID | CLUSTERS/ID', CLUSTER)] unless object.at_xpath('PARENT_NETWORK_ID[. >= 0]')
    rules.any? { |rule| rule.rights.allbits?(right) && rule.resource.allbits?(type) && selectors.include?(rule.resource & SELECTOR) }
  end

  def encode(object, path, kind) = object.xpath(path).map { |id| kind | Integer(id.text) }
end
