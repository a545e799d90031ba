#!/usr/bin/ruby
# The role raft: runs beside the oned of each pod, has the Service follow the leader, and works around faults of oned, which
# README.md lists.
require_relative '../operations/lease'
require_relative 'address_cache'
require_relative 'certificate'
require_relative 'cluster'
require_relative 'control'
require_relative 'database_epoch'
require_relative 'directory'
require_relative 'disk_health'
require_relative 'divergence'
require_relative 'election'
require_relative 'empty_record'
require_relative 'followers'
require_relative 'handover'
require_relative 'leader_label'
require_relative 'leave'
require_relative 'members'
require_relative 'quorum_drain'
require_relative 'raft_proxy'
require_relative 'relay'
require_relative 'replaced_pod'
require_relative 'replica_monitor'
require_relative 'replication'
require_relative 'status_poller'
require_relative 'status_report'
require_relative 'tls_server'
require_relative 'write_guard'

module Raft
  PERIOD = 0.2

  $stderr.sync = true
  members = Members.new
  AddressCache.new(Kubernetes::HOST).start(10)
  cluster = Cluster.new(members.set)
  certificate = Certificate.new(members.pod(members.own))
  directory = Directory.new(members, ReplicaApi.new(members.set), certificate.fingerprint)
  directory.start
  followers = Followers.new
  Relay.new(directory, certificate, followers).start
  epoch = DatabaseEpoch.new(members, cluster)
  label = LeaderLabel.new(members, cluster, followers)
  control = Control.new(members)
  guard = WriteGuard.new(members, cluster, control)
  proxy = RaftProxy.new(members) { guard.verify_reset }
  election = Election.new(members, proxy, control)
  handover = Handover.new(members, cluster, control)
  quorum_drain = QuorumDrain.new(members, cluster)
  report = StatusReport.new
  checks = [DiskHealth.new(members), Divergence.new(members, cluster), Replication.new(members, proxy)]
  leave = Leave.new(members, cluster, epoch, proxy)
  empty_record = EmptyRecord.new(members)
  replaced_pod = ReplacedPod.new(members, cluster)
  replaced_pod.start
  ReplicaMonitor.new(members).start
  # Without it, no other pod reaches this one's oned.
  TlsServer.new(nil, PORTS['RAFT_TLS'], directory, certificate) { |request| proxy.handle(request) }
  # These never wait for Kubernetes or another pod, unlike the loop below.
  poller = StatusPoller.new(PERIOD, election) do |polled|
    Operations::Lease.update(polled) { |term| followers.find_confirmation(term, members.needed) }
    guard.update(polled)
    label.stop_side_roles if polled && !polled.leads?
    report.update(polled, guard.problem || (:no_quorum if election.isolated?))
  end
  poller.start
  ended = false
  %w[TERM INT].each { |signal| trap(signal) { ended = true } }

  until ended || replaced_pod.replaced?
    status = poller.wait_for_status
    # oned waits for the epoch, and would otherwise start without comparing its log with the leader's.
    epoch.update(status) if directory.synchronized?
    epoch.join(status)
    leave.notice(status)
    quorum_drain.update(status) unless leave.asked?
    if leave.asked?
      handover.perform(status)
      label.drop('this pod is stopping')
      empty_record.update(status)
      leave.step(status)
    elsif leave.left?
      # The checks have been paused, so they would take their old observations for a stall.
      label.drop('this pod is stopping')
    elsif checks.all? { |check| check.update(status) }
      label.update(status)
      empty_record.update(status)
    else
      label.drop("this replica's oned must restart, for the reason above")
    end
  end
  label.drop('this pod is stopping')
  # Kubernetes restarts a container that ends, and a pod that was replaced has nothing to do any more.
  sleep PERIOD until ended
end
