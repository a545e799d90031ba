require 'socket'
require 'time'
require_relative '../restic/repository'
require_relative '../runtime/clock'
require_relative 'backup_image'

module VmBackup
  # The processes of restic that use a repository, by the locks they leave in it. A process that was killed leaves its lock behind,
  # and restic believes in it for 30 minutes.
  class RepositoryUsers
    include Clock

    STALE = 1800
    # It renews its locks every five minutes.
    RENEWED = 360
    POLL = 20
    # Long enough for each lock that isn't renewed.
    TRIES = (STALE + 300) / POLL
    # The name that a host has for itself, and its processes. Some lack the command ps.
    LOOK = <<~'BASH'.freeze
      hostname
      for each in /proc/[0-9]*; do
        read -r name 2>/dev/null <"$each/comm" || continue
        [ "$name" != restic ] || echo "${each##*/}"
      done
    BASH

    def initialize(cloud, repository)
      @cloud, @repository, @since = cloud, repository, {}
    end

    # Waits until nobody else uses the repository, or only in a way that lets backups begin.
    def await_end(only_exclusive: false)
      TRIES.times do |round|
        left = remove_dead.select { |lock| lock['exclusive'] || !only_exclusive }
        return true if left.empty?

        puts "waiting for restic on #{names(left)}, which is using the repository #{@repository}" if round.zero?
        sleep POLL
      end
      raise Problem, "restic on #{names(remove_dead)} is still using the repository #{@repository} and hasn't exited"
    end

    private

    def names(locks)
      locks.map { |lock| "#{lock['hostname']} (process #{lock['pid']})" }.uniq.join(', ')
    end

    # The locks of processes that live, or may live.
    def remove_dead
      locks = @repository.locks
      return [] if locks.empty?

      hosts = processes
      dead, living = locks.partition { |lock| dead?(lock, hosts) }
      dead.each { |lock| @repository.end_lock(lock['id']) }
      # Somebody may have begun while the hosts were asked.
      dead.empty? ? living : living + (@repository.locks - locks)
    end

    def dead?(lock, hosts)
      if lock['hostname'] != Socket.gethostname
        numbers = hosts[lock['hostname']]
        return numbers ? numbers.none?(lock['pid']) : forgotten?(lock)
      end
      # The other containers of this pod have processes that can't be seen here. Only deletions by OpenNebula lock all others out.
      old?(lock) || (lock['exclusive'] && BackupImage.all(@cloud).none?(&:being_deleted?))
    end

    def old?(lock)
      Time.now - Time.parse(lock.fetch('time')) > STALE
    end

    # True if nobody renews it. Its time alone says little, since the clock of another host may be wrong.
    def forgotten?(lock)
      now - (@since[lock.values_at('hostname', 'pid', 'time')] ||= now) > (old?(lock) ? RENEWED : STALE)
    end

    # By the names that hosts have for themselves, as far as they answer. Copies of one system may have the same name.
    def processes
      hosts = @cloud.list('host').map { |host| host.at_xpath('NAME').text }
      answers = Command.parallel(hosts) { |host| Command.ssh(host, LOOK, tries: 1) }
      lines = answers.select(&:success?).map(&:out).map(&:split).reject(&:empty?)
      lines.group_by(&:first).transform_values { |own| own.flat_map { |words| words.drop(1).map(&:to_i) } }
    end
  end
end
