# oned's administrators: oneadmin, and each user who has oneadmin among their groups.
class Administrators
  # @param cloud [Cloud]
  def initialize(cloud)
    @cloud = cloud
  end

  # @param user [String] an ID
  # @return [Boolean]
  def include?(user) = user == '0' || (@members ||= @cloud.show('group', 0).xpath('USERS/ID').map(&:text)).include?(user)
end
