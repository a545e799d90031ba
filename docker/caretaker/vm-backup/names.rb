require_relative '../runtime/cloud'

module VmBackup
  # Names that OpenNebula lets only one object have.
  module Names
    # Bytes of the longest one.
    LONGEST = 128

    # The wanted name, or the same name with the first free number. Databases may not tell "Web" from "web".
    def self.free(wanted, taken)
      taken = taken.map(&:downcase)
      ['', *(2..taken.size + 1).map { |number| "-#{number}" }].map { |ending| fitted(wanted, ending) }.find { |name| !taken.include?(name.downcase) }
    end

    # A long name ends earlier, before the ending.
    def self.fitted(name, ending = '')
      "#{name.byteslice(0, LONGEST - ending.bytesize).scrub('')}#{ending}"
    end

    # Names of the objects of a kind that a user owns, or that anybody owns.
    def self.taken(cloud, kind, user = nil)
      # Without machines that have ended.
      objects = cloud.everybodys(kind, *(Cloud::ALL if kind == 'vm'))
      objects.select { |one| user.nil? || one.at_xpath('UID').text == user.to_s }.map { |one| one.at_xpath('NAME').text }
    end
  end
end
