require 'fileutils'
require 'json'
require_relative '../runtime/waiting_room'

module Raft
  # Publishes this replica's Raft status for the readiness probe, the exporter and the `status` command.
  class StatusReport
    FILE = '/run/one/raft/status.json'.freeze
    # Exists, with the message, while the replica must not count as ready although its oned answers.
    BLOCKED_FILE = '/run/one/raft/blocked'.freeze
    ROLES = { 1 => 'candidate', 2 => 'follower', 3 => 'leader' }.freeze
    ROLE_REASONS = { 'candidate' => :no_leader, 'follower' => :follower, 'down' => :oned_down }.freeze
    MESSAGES = {
      follower: 'This replica is a follower. Writes go to the leader.',
      no_leader: 'Writes are unavailable until a leader is elected. Check that more than half of the replicas are running.',
      no_quorum: 'Writes are unavailable because this replica cannot reach a quorum. Restore the other replicas, their nodes or the network.',
      commit_stalled: 'Writes are blocked because the followers are not acknowledging the log. Check their disks and the logs of their raft containers.',
      oned_down: 'oned is not responding on this replica. Check the log of its oned container.'
    }.freeze

    # @param status [Status, nil] the local oned's status
    # @param problem [Symbol, nil] :no_quorum or :commit_stalled
    def update(status, problem)
      role = ROLES.fetch(status&.state, 'down')
      reason = problem || ROLE_REASONS[role]
      report = { role: role, term: status&.term, writable: reason.nil?, reason: reason&.to_s&.tr('_', '-'), message: MESSAGES[reason],
                 refusedConnections: WaitingRoom.refusals.dup }
      return if report == @report

      write(FILE, JSON.generate(report))
      problem ? write(BLOCKED_FILE, MESSAGES.fetch(problem)) : FileUtils.rm_f(BLOCKED_FILE)
      @report = report
    end

    private

    def write(path, text)
      FileUtils.mkdir_p(File.dirname(path))
      File.write("#{path}.new", "#{text}\n")
      File.rename("#{path}.new", path)
    end
  end
end
