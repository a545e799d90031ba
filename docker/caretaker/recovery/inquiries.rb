require_relative '../runtime/clock'
require_relative 'proofs'
require_relative 'replica_nodes'

module Recovery
  # What others say about silent hosts. They are asked while the time of these hosts still runs, so that it is known in time.
  class Inquiries
    include Clock

    # Seconds for which an answer counts.
    FRESH = 15
    # The time of the answer; nil until then. And the reason why the host isn't switched off, or nil.
    Inquiry = Struct.new(:done, :obstacle)

    # The block runs what it gets beside the caller.
    def initialize(pulse, proofs, &beside)
      @pulse, @proofs, @beside, @all = pulse, proofs, beside, {}
    end

    # Asks others about those of these hosts of which nothing is known, or no longer.
    def begin(hosts, others)
      hosts = hosts.select { |host| outdated?(@all[host.name]) }
      return if hosts.empty?

      inquiries = hosts.to_h { |host| [host, @all[host.name] = Inquiry.new] }
      @beside.call(proc { answer(inquiries, others) })
    end

    # Forgets all hosts but these.
    def keep(names)
      @all.select! { |name, _| names.include?(name) }
    end

    def done?(host)
      @all[host.name]&.done
    end

    # The reason why the host isn't switched off, or nil. The next time, others are asked anew.
    def take(host)
      @all.delete(host.name)&.obstacle
    end

    private

    def outdated?(inquiry)
      inquiry.nil? || (inquiry.done && now - inquiry.done > FRESH)
    end

    def answer(inquiries, others)
      obstacles(inquiries.keys, others).each { |host, reason| inquiries[host].obstacle = reason }
    rescue StandardError => e
      inquiries.each_value { |inquiry| inquiry.obstacle = e.message }
    ensure
      inquiries.each_value { |inquiry| inquiry.done = now }
    end

    # Reasons why silent hosts aren't switched off, or nil, by host.
    def obstacles(hosts, others)
      silent = hosts
      own = @beside.call(proc { silent = @pulse.silent(hosts, ssh: true) })
      nodes = []
      replicas = @beside.call(proc { nodes = ReplicaNodes.new.select(hosts) })
      seen = @pulse.heard(hosts, others)
      [own, replicas].each { |work| work&.join }
      seen = seen.merge(nodes.to_h { |host| [host, :replica] })
      hosts.to_h { |host| [host, silent.include?(host) ? obstacle(host, seen[host]) : 'its SSH server responds'] }
    end

    def unknown(name)
      "#{Proofs::NEITHER}, so its power state is unknown. If you have confirmed that it is powered off, run `npx opennebula-kubernetes hypervisors dead #{name}`"
    end

    def obstacle(host, seen)
      case seen
      when nil then 'its address is unknown'
      when :alive then 'other hosts can reach it, but the front-end can\'t: check the network between them'
      when :replica then 'a front-end replica on it still responds, so the host is running: check its network interfaces and firewall'
      when :alone then 'no other host responds, so the front-end itself may be isolated'
      when :silent then unknown(host.name) unless @proofs.possible?(host)
      end
    end
  end
end
