# What the front-end itself records in oned's database. Unlike an attribute, a note is invisible to users, and no lock or edit of an
# object affects it. Replication and backups carry it like any other row.
class Notes
  PREFIX = 'opennebula-kubernetes'.freeze

  # @param cloud [Cloud]
  def initialize(cloud)
    @cloud = cloud
  end

  # @param name [String] words without quotes
  # @return [String, nil]
  def read(name) = @cloud.query("SELECT body FROM system_attributes WHERE name = '#{PREFIX} #{name}'").dig(0, 'body')

  # @param name [String]
  # @param value [String, Integer] without quotes
  def write(name, value) = @cloud.call('system.sql', "REPLACE INTO system_attributes (name, body) VALUES ('#{PREFIX} #{name}', '#{value}')", false)
end
