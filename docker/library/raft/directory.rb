require 'json'
require_relative '../runtime/kubernetes'

module Raft
  # The addresses and certificate fingerprints of the replicas, from their pods in the Kubernetes API. Each replica publishes its
  # fingerprint as an annotation. Nothing that arrives over the pod network affects whom a replica trusts.
  class Directory
    ANNOTATION = 'opennebula-kubernetes/replication-certificate'.freeze
    # Lets a restarted raft container replicate while the Kubernetes API is unavailable.
    FILE = '/run/one/raft/peers.json'.freeze
    # Seconds between two checks for a scale-up.
    SCALE_PERIOD = 5

    # A replica.
    Peer = Struct.new(:address, :fingerprint)

    # @param members [Members]
    # @param cluster [ReplicaApi]
    # @param fingerprint [String] of this pod's certificate
    # @param file [String]
    def initialize(members, cluster, fingerprint, file = FILE)
      @members = members
      @cluster = cluster
      @fingerprint = fingerprint
      @file = file
      @lock = Mutex.new
      @peers = File.exist?(file) ? JSON.parse(File.read(file)).to_h { |ordinal, *peer| [ordinal, Peer.new(*peer)] } : {}
      @confirmed = {}
      @errors = {}
    end

    # Follows the pods in threads. The new pods of a scale-up call this replica before it is restarted with their number.
    def start
      Thread.new do
        followed = 0
        count = @members.others.size + 1
        loop do
          (followed...count).each { |ordinal| Thread.new { loop { follow(ordinal) } }.abort_on_exception = true }
          followed = [followed, count].max
          sleep SCALE_PERIOD
          count = report_failure(:scale) { @cluster.replicas }.to_i
        end
      end.abort_on_exception = true
    end

    # @param ordinal [Integer]
    # @return [Peer, nil] nil if the pod is missing or hasn't published its certificate yet
    def find(ordinal)
      @peers[ordinal]
    end

    # @param fingerprint [String]
    # @return [Boolean] whether the certificate is that of a current replica
    def trusts?(fingerprint)
      @peers.each_value.any? { |peer| peer.fingerprint == fingerprint }
    end

    # @return [Boolean] whether this pod's certificate is published and the other pods have been read
    def synchronized?
      @synchronized ||= @peers[@members.own]&.fingerprint == @fingerprint && @members.others.all? { |ordinal| @confirmed.key?(ordinal) }
    end

    # Records the current state of a pod.
    # @param ordinal [Integer]
    # @param pod [Hash, nil] nil if the pod doesn't exist
    def update(ordinal, pod)
      publish(pod) if pod && ordinal == @members.own
      peer = pod && parse_peer(pod)
      @lock.synchronize do
        @confirmed[ordinal] = true
        next if @peers[ordinal] == peer

        # Readers take no lock, so the hash is replaced, never changed.
        @peers = @peers.merge(ordinal => peer).compact
        store
      end
    end

    private

    def follow(ordinal)
      report_failure(ordinal) { @cluster.follow_pod(@members.pod(ordinal)) { |pod| update(ordinal, pod) } }
      sleep 0.5
    end

    # The last known state stays in effect. Each error is logged once.
    def report_failure(subject)
      yield.tap { @errors.delete(subject) }
    rescue Kubernetes::Refused, JSON::ParserError, SystemCallError => e
      warn "raft: failed to exchange the replicas' certificates through the Kubernetes API: #{e.message}" unless @errors[subject] == e.message
      @errors[subject] = e.message
      nil
    end

    def publish(pod)
      return if pod.dig('metadata', 'annotations', ANNOTATION) == @fingerprint || pod.dig('metadata', 'uid') != ENV.fetch('OPENNEBULA_POD_UID')

      @cluster.patch_own_pod(annotations: { ANNOTATION => @fingerprint })
    end

    def parse_peer(pod)
      address = pod.dig('status', 'podIP')
      fingerprint = pod.dig('metadata', 'annotations', ANNOTATION)
      Peer.new(address, fingerprint) if address && fingerprint
    end

    def store
      File.write("#{@file}.new", JSON.generate(@peers.map { |ordinal, peer| [ordinal, *peer.to_a] }))
      File.rename("#{@file}.new", @file)
    end
  end
end
