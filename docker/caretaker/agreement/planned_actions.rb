require_relative '../runtime/cloud'

module Agreement
  # What users have planned for their virtual machines, and when backup jobs run. A restored database would have OpenNebula do at once all that was
  # due since the backup, so the restore has all of it wait (database/restore-sql.sh).
  class PlannedActions
    # Kinds of objects that have such actions.
    KINDS = %w[vm backupjob].freeze
    FIELDS = %w[ACTION ARGS TIME REPEAT DAYS END_TYPE END_VALUE].freeze
    HOUR, DAY = 3600, 86_400
    # REPEAT, and the number of a day in DAYS; for 3 it is a number of hours.
    DAYS = { 0 => :wday, 1 => :mday, 2 => ->(time) { time.yday - 1 } }.freeze
    HOURLY = 3
    # Days in which each action has a next time: 29 February.
    LONGEST = 3000

    # END_TYPE of an action that ends after END_VALUE more repetitions, and of one that ends at the time END_VALUE.
    AFTER_REPETITIONS, AT_DATE = '1', '2'

    # Returns the fields of an action with its next time from now on, or nil if the action has ended. Runs that were due meanwhile count as done.
    def self.advance(fields, now = Time.now.to_i)
      time, limit = fields.values_at('TIME', 'END_VALUE').map(&:to_i)
      # oned ends an action only by leaving its TIME at or before DONE.
      return if fields['DONE'].to_i >= time

      while time <= now
        return if (fields['END_TYPE'] == AFTER_REPETITIONS && (limit -= 1).negative?) || (fields['END_TYPE'] == AT_DATE && now > limit)

        time = find_next_time(fields, time) or return
      end
      fields.slice(*FIELDS).merge('TIME' => time, 'END_VALUE' => fields['END_VALUE'] && limit).reject { |_, value| value.to_s.empty? }
    end

    def self.find_next_time(fields, time)
      repeat, days = fields['REPEAT'].to_i, fields['DAYS'].to_s.split(',').map(&:to_i)
      return if days.empty?
      return time + days.first * HOUR if repeat == HOURLY && days.first.positive?

      day = DAYS[repeat]&.to_proc or return
      (1..LONGEST).lazy.map { |number| time + number * DAY }.find { |each| days.include?(day.call(Time.at(each))) }
    end
    private_class_method :find_next_time

    def initialize(cloud)
      @cloud = cloud
    end

    # Has them count again, from now on. One that was due only once since the backup stays as it is: nobody knows whether it was done. Returns the
    # numbers of locked machines, whose plans OpenNebula doesn't change.
    def resume
      locked = KINDS.to_h do |kind|
        all = kind == 'vm' ? @cloud.document('vmpool.infoextended', Cloud::EVERYBODY, Cloud::ALL, Cloud::ALL, Cloud::ALL).element_children : @cloud.everybodys(kind)
        planned = all.select { |one| one.at_xpath('SCHED_ACTIONS/ID') }.map { |one| one.at_xpath('ID').text.to_i }
        [kind, planned.reject { |id| resumed?(id, kind) }]
      end
      locked.fetch('vm')
    end

    # False if the object is locked.
    def resumed?(id, kind = 'vm')
      @cloud.show(kind, id).xpath('TEMPLATE/SCHED_ACTION').each do |action|
        fields = action.element_children.to_h { |field| [field.name, field.text] }
        upcoming = PlannedActions.advance(fields) or next
        # Writing it anew is what has it count.
        @cloud.call("#{kind}.schedupdate", id, fields['ID'].to_i, Cloud.template('SCHED_ACTION' => upcoming))
      end
      true
    rescue Cloud::Refusal => e
      raise if e.leaderless?
      return false if e.message.include?('is locked')

      warn "the scheduled actions of #{kind} #{id} can't be resumed, so schedule them again: #{e.message}" unless e.missing?
      true
    end
  end
end
