# oned's administrators: oneadmin, and each user who has oneadmin among their groups.
class Administrators
  # @yieldreturn [Nokogiri::XML::Element] the group oneadmin. OpenNebula's own scripts can't load Cloud, whose names they have taken.
  def initialize(&read_group)
    @read_group = read_group
  end

  # @param user [String] an ID
  # @return [Boolean]
  def include?(user) = user == '0' || (@members ||= @read_group.call.xpath('USERS/ID').map(&:text)).include?(user)
end
