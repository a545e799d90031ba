# Does OpenNebula's database know today's cloud? After a restore it doesn't, until it has been compared with all hypervisors once. A restore
# writes that into the template of cluster 0, which is in the database itself: so every replica knows it, and the next leader too.
module Reality
  # Seconds since 1970 of the restored backup.
  MARK = 'RESTORED_BACKUP'.freeze
  CLUSTER = 0
  # What the database lacks for good: from the time of each restored backup until it was compared. For example "1700000000-1700090000".
  GAPS = 'RESTORED_GAPS'.freeze

  class << self
    # Why nothing may start, move, merge, be deleted or get a number by itself, in words that follow "since"; nil if it may. The API is a Cloud.
    def unknown(cloud)
      since(attribute(cloud, MARK))
    end

    # The same for the mark's text, from those who can't ask the API.
    def since(mark)
      time = mark.to_i
      return unless time.positive?

      "the database was restored to its state of #{Time.at(time).utc.strftime('%F %H:%M UTC')} and hasn't been checked against all hosts yet"
    end

    # A comparison with all hypervisors has ended.
    def compared(cloud)
      time, now = attribute(cloud, MARK).to_i, Time.now.to_i
      # A backup from the future was made while the clock was wrong, so nobody knows when.
      gaps = [*attribute(cloud, GAPS).split, *("#{time > now ? 0 : time}-#{now}" if time.positive?)]
      cloud.update('cluster', CLUSTER, MARK => '', GAPS => gaps.join(' '))
    end

    # Times of which the database knows nothing, in seconds since 1970.
    def gaps(cloud)
      attribute(cloud, GAPS).split.map { |gap| gap.split('-').map(&:to_i) }.map { |first, last| first..last }
    end

    # The same, and what it lacks until the comparison that is still to come.
    def missed(cloud)
      time = attribute(cloud, MARK).to_i
      time.positive? ? [*gaps(cloud), time..Time.now.to_i] : gaps(cloud)
    end

    def attribute(cloud, name)
      cloud.show('cluster', CLUSTER).at_xpath("TEMPLATE/#{name}")&.text.to_s
    end
  end
end
