require_relative '../runtime/command'
require_relative 'kept'
require_relative 'peers'

module Enrolment
  # Gives hosts the valid SSH keys of oneadmin and the host keys of the front-end, and removes those that this gave them and that are
  # no longer valid.
  class Trust
    SCRIPT = File.read(File.join(__dir__, 'update-keys')).freeze
    OWN_SSH_KEY = "#{ENV.fetch('HOME')}/.ssh/id_rsa.pub".freeze
    OWN_HOST_KEY = '/etc/opennebula/hostkey/ssh_host_key.pub'.freeze
    PUBLIC_KEY = %r{\A[a-z0-9-]+ [A-Za-z0-9+/]+={0,2}\z}.freeze

    def initialize(plan)
      @hostname = plan.hostname
      @ports = Peers.configuration(plan.hypervisors)
      @keys = { 'sshKeys' => checked([File.read(OWN_SSH_KEY), *plan.further_ssh_keys]),
                   'hostKeys' => checked([File.read(OWN_HOST_KEY), *plan.further_host_keys]), 'hostname' => @hostname.address }
      @kept = Kept.new('trusted')
    end

    # True if oneadmin could log in to the host before.
    def known?(host)
      !@kept.of(host.id).empty?
    end

    # True if the host has each valid key of oneadmin, so that any of them may be put in use.
    def complete?(host)
      (@keys['sshKeys'] - Array(@kept.of(host.id)['sshKeys'])).empty?
    end

    def outdated?(host)
      @kept.of(host.id) != current
    end

    def forget(id)
      @kept.keep(id, {})
    end

    # Returns the reasons, by host, of those that can't be reached. Yields each host that is updated.
    def bring(hosts, away = [])
      outdated = @kept.outdated(hosts, away, current)
      outdated.zip(Command.parallel(outdated) { |host| update(host) }).filter_map do |host, answer|
        next [host, "its SSH keys can't be updated: #{answer.reason}"] unless answer.success?

        @kept.keep(host.id, current)
        yield host
        nil
      end.to_h
    end

    # A script that adds the front-end's keys to a host, whatever that has received before.
    def first_keys
      "#{SCRIPT}update authorized_keys <<'KEYS'\n#{changes('-', 'sshKeys', {}).join("\n")}\nKEYS\n"
    end

    private

    # Hosts may be replaced while this runs.
    def current
      @keys.merge({ 'ports' => @ports, 'replaced' => Peers.all }.reject { |_, value| value.empty? })
    end

    # Without comments, since the keys go into a script.
    def checked(keys)
      keys.map { |key| key.split.first(2).join(' ') }.uniq.each do |key|
        raise Problem, "'#{key}' isn't a valid public key" unless PUBLIC_KEY.match?(key)
      end
    end

    def update(host)
      former = @kept.of(host.id)
      files = { 'authorized_keys' => changes('-', 'sshKeys', former) }
      files['known_hosts'] = Peers.changes(former['replaced'])
      # If OpenNebula finds its address by itself, the name for known_hosts is unknown.
      files['known_hosts'] += changes(@hostname.address, 'hostKeys', former) if @hostname.known?
      calls = files.reject { |_, lines| lines.empty? }.map { |file, lines| "update #{file} <<'KEYS'\n#{lines.join("\n")}\nKEYS\n" }
      calls << "write_ports <<'HOSTS'\n#{@ports}HOSTS\n" if @ports != former['ports'].to_s
      Command.ssh(host.name, 'bash', '-s', input: SCRIPT + calls.join)
    end

    # New keys first, so that a host always has a valid one.
    def changes(name, kind, former)
      valid = @keys[kind]
      valid.map { |key| "add #{name} #{key}" } + (Array(former[kind]) - valid).map { |key| "drop #{name} #{key}" }
    end
  end
end
