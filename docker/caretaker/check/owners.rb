require_relative '../runtime/reality'
require_relative 'stores'

module Check
  # Whose disks are that no machine uses. OpenNebula keeps the records of machines that have ended, and of where they were.
  class Owners
    # Seconds by which clocks may differ.
    SLACK = 3600

    # RESTORED is the reason why the database may lack something, or nil. STRANGERS are machines that run, and that it doesn't know. Any host may see
    # the folders of datastores that are MOUNTED.
    def initialize(cloud, restored, strangers, mounted = [])
      @cloud, @restored, @strangers, @mounted = cloud, restored, strangers, mounted
    end

    # Why only people may touch it, in words that follow "since"; nil if it is ours.
    def doubt(item)
      return @restored if @restored
      return volume(item) unless item.kind == :folder

      item.image? ? image(item) : folder(item)
    end

    private

    # Its storage doesn't say how old it is.
    def volume(item)
      "OpenNebula has no record of their VMs, so they may belong to a purged VM or another cloud, or be newer than a restored backup" if Stores.history(@cloud, item.machine).empty?
    end

    # Nothing is left of an image that was deleted.
    def image(item)
      return 'their datastore is mounted from elsewhere, so they may belong to another cloud' unless item.own == 1
      return "#{@strangers.first} is running but unknown to OpenNebula, so images may be missing from the database too" if @strangers.any?

      lacking(item)
    end

    # After a restore, OpenNebula may know an older place of a machine, or an older end.
    def lacking(item)
      @gaps ||= Reality.gaps(@cloud)
      'they date from a period that the restored database doesn\'t cover' if @gaps.any? { |gap| gap.cover?(item.day) }
    end

    def folder(item)
      datastore, id = item.place.split('/')
      return 'OpenNebula has no record of their VM, so they may belong to a purged VM or another cloud' unless @cloud.exists?('vm', id.to_i)

      records = Stores.history(@cloud, id.to_i).select do |record|
        record.at_xpath('DS_ID')&.text == datastore &&
          (@mounted.include?(datastore) || [record.at_xpath('HOSTNAME')&.text, Hypervisors::FRONT_END].include?(item.host))
      end
      return "no OpenNebula VM has had its disks there, so they may belong to another cloud" if records.empty?
      return "the disks in use are smaller, so they may be incomplete copies of these" if item.larger

      left = records.map { |record| record.at_xpath('ETIME')&.text.to_i }
      return 'they were modified after their VM left' if left.none?(&:zero?) && item.day.to_i > left.max + SLACK

      lacking(item)
    end
  end
end
