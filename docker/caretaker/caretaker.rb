require_relative 'runtime/program'

# The caretaker looks after a running cloud: caretaker.rb COMMAND WORD... Roles and Jobs start it.
module Caretaker
  # Each command, the folder whose `Task` does it, and its first word there, if that has several.
  COMMANDS = {
    'check' => %w[check check],
    'recover' => %w[recovery],
    'enrol' => %w[enrolment enrol],
    'deliver' => %w[enrolment deliver],
    'leave' => %w[enrolment leave],
    'test-paths' => %w[paths],
    'mount' => %w[mounts mount],
    'maintain' => %w[maintenance],
    'patch' => %w[maintenance patch],
    'back-up' => %w[vm-backup],
    'restore' => %w[vm-backup restore],
    'site-restore' => %w[site-restore],
    'failover' => %w[failover],
    'copy' => %w[copies copy],
    'prove' => %w[proof prove],
    'undo' => %w[undo]
  }.freeze

  def self.start(name = nil, *words)
    folder, *first = COMMANDS[name]
    return Program.run { raise Problem, "unknown caretaker command '#{name}': use one of #{COMMANDS.keys.join(', ')}" } if folder.nil?

    require_relative "#{folder}/task"
    Object.const_get(folder.split('-').map(&:capitalize).join)::Task.start([*first, *words])
  end
end

$stdout.sync = true
Caretaker.start(*ARGV)
