require 'time'
require_relative '../runtime/clock'
require_relative '../runtime/kubernetes'
require_relative '../runtime/role'
require_relative 'verdict'

module Start
  # Waits until the front-end is ready, and ends at once with the reason if it can't start.
  class Wait
    include Clock

    # Seconds that the start may take, and that a problem may last which seldom ends by itself.
    LONGEST, STUCK = ENV.fetch('OPENNEBULA_START_SECONDS', 570).to_i, 45
    # A pod that has restored its migration passes through that container within a second.
    LIMITS = { 'stuck' => STUCK, 'cutover' => 15 }.freeze

    def initialize(cluster, namespace, set)
      @cluster, @namespace, @set = cluster, namespace, set
      @said = 'its status is unknown'
    end

    def run
      @begun, start = begun, now
      while now - start < LONGEST
        asked = now
        state, message = verdict.map { |text| text.tr("\n", ' ') }
        return Role.say('the front-end is ready') if state == 'ready'
        raise Problem, message if state == 'failed' || lasts?(state)

        say_once(message)
        sleep 1
        # A drain has a separate limit.
        start += now - asked if state == 'draining'
      end
      raise Problem, "the front-end isn't ready after #{LONGEST} s: #{@said}. Startup continues, and another `up` resumes waiting. " \
                     'Increase startTimeoutSeconds to wait longer.'
    end

    private

    # True if it has been stuck for too long. A silent API says nothing of that.
    def lasts?(state)
      @stuck = (@stuck || now if LIMITS.key?(state)) unless state == 'silent'
      LIMITS.key?(state) && now - @stuck >= LIMITS[state]
    end

    def say_once(message)
      Role.say(message) if message != @said
      @said = message
    end

    # Start of this update: the pods were changed just before this one was made.
    def begun
      made = list('pods', fieldSelector: "metadata.name=#{ENV.fetch('HOSTNAME', '')}").first&.dig('metadata', 'creationTimestamp')
      (Time.iso8601(made || Time.now.iso8601) - 5).utc.iso8601
    rescue Kubernetes::Refused
      (Time.now - 5).utc.iso8601
    end

    # The state of the pods now, and why.
    def verdict
      path = "/apis/apps/v1/namespaces/#{@namespace}/statefulsets/#{@set}"
      set = JSON.parse(@cluster.call('GET', path) || raise(Kubernetes::Refused, "StatefulSet #{@set} not found"))
      labels = set.dig('spec', 'selector', 'matchLabels').map { |label| label.join('=') }.join(',')
      Verdict.new('set' => set, 'pods' => list('pods', labelSelector: labels), 'refusals' => refusals(set), 'begun' => @begun).to_h.values
    rescue Kubernetes::Refused => e
      ['silent', e.message]
    end

    # With which the cluster has refused pods since then.
    def refusals(set)
      events = list('events', fieldSelector: "involvedObject.uid=#{set.dig('metadata', 'uid')},reason=FailedCreate")
      events.select { |event| (event['lastTimestamp'] || event['eventTime']) >= @begun }.map { |event| event['message'] }
    end

    def list(kind, query)
      JSON.parse(@cluster.call('GET', "/api/v1/namespaces/#{@namespace}/#{kind}?#{URI.encode_www_form(query)}"))['items']
    end
  end
end

if $PROGRAM_NAME == __FILE__
  namespace = ENV.fetch('OPENNEBULA_NAMESPACE') { File.read("#{Kubernetes::ACCOUNT}/namespace").strip }
  Role.run { Start::Wait.new(Kubernetes.new, namespace, ENV.fetch('OPENNEBULA_STATEFULSET')).run }
end
