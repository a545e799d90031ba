require_relative '../agreement/planned_actions'

module Failover
  # Pauses and resumes the scheduled actions of VMs. oned finds due actions by the column `done`, and keeps the real value in the action's body.
  module Schedule
    # Keeps an action from being due, as after a restore.
    NEVER = 2_147_483_647

    class << self
      def pause(cloud, ids)
        ids.each_slice(1000) do |some|
          cloud.call('system.sql', "UPDATE schedaction_pool SET done = #{NEVER} WHERE type = 'VM' AND parent_id IN (#{some.join(',')})", false)
        end
      end

      # A repeating action skips the runs that it has missed. Another action runs late, as it does after a restart of oned.
      def resume(cloud, machine)
        return unless machine.text('SCHED_ACTIONS/ID')

        Agreement::PlannedActions.new(cloud).resumed?(machine.id)
        cloud.show('vm', machine.id).xpath('TEMPLATE/SCHED_ACTION').each do |action|
          id, done = %w[ID DONE].map { |name| action.at_xpath(name).text.to_i }
          cloud.call('system.sql', "UPDATE schedaction_pool SET done = #{done} WHERE oid = #{id} AND done = #{NEVER}", false)
        end
      end
    end
  end
end
