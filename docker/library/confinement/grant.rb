require 'fileutils'
require 'open3'
require 'shellwords'
require 'tmpdir'
require_relative '../runtime/problem'

module Confinement
  # An SSH agent that a driver forwards to a host during one operation. It has a certificate for that operation, and never oneadmin's key.
  class Grant
    KEY = '/var/lib/one/.ssh/id_rsa'.freeze
    # The certificates for the front-end, by the type of their key. Hardened hosts exclude ECDSA, and hosts in FIPS mode exclude Ed25519.
    TYPES = { 'ed25519' => 'ssh-ed25519-cert-v01@openssh.com', 'ecdsa' => 'ecdsa-sha2-nistp256-cert-v01@openssh.com' }.freeze
    DIRECTORY = '/run/one/grants'.freeze
    # The role prepare creates this file for `forwardSshKey`.
    FORWARDING = '/run/one/forward-ssh-key'.freeze
    # Runs on a migration's destination. The front-end is never one, and enrollment takes the same lock.
    TRUST = <<~'BASH'.freeze
      [[ -z $OPENNEBULA_IN_FRONT_END ]] && cd ~/.ssh && exec 9<. || exit
      flock -w 60 9 2>/dev/null
      grep -qxF "$line" authorized_keys || printf '\n%s\n' "$line" >>authorized_keys
    BASH

    # @return [Boolean] true if the drivers forward oneadmin's key instead
    def self.forwarding? = File.exist?(FORWARDING)

    # @yieldparam grant [Grant] without a certificate
    def self.open
      grant = new
      yield grant
    ensure
      grant&.close
    end

    # Makes a host trust the certificates that name it.
    # @param host [String]
    # @raise [Problem]
    def self.prepare_destination(host)
      line = %(cert-authority,principals="host:#{host}" #{File.read("#{KEY}.pub").split.first(2).join(' ')})
      run('ssh', '-o', 'BatchMode=yes', '--', host, 'bash -s', stdin_data: "line=#{line.shellescape}\n#{TRUST}")
    end

    # @return [String] the command's output
    # @raise [Problem]
    def self.run(*command, **options)
      output, status = Open3.capture2e(*command, **options)
      raise Problem, "The host's login for this operation can't be created: #{output.scrub.lines.last&.strip} Retry the operation." unless status.success?

      output
    end

    def initialize
      FileUtils.mkdir_p(DIRECTORY)
      @directory = Dir.mktmpdir('grant-', DIRECTORY)
      # The agent ends with its command, and so with a driver that is killed. With -P, a host can't make it load a library.
      @command = IO.popen(['ssh-agent', '-P', '', '-a', socket, 'sh', '-c', 'echo "$SSH_AGENT_PID"; exec cat'], 'r+')
      @pid = Integer(@command.gets || raise(Problem, "ssh-agent didn't start, for the reason above. Retry the operation."))
    end

    # @return [String]
    def socket = "#{@directory}/agent"

    # @return [Hash{String => String}] the variables of a process that forwards this agent
    def environment = Grant.forwarding? ? {} : { 'SSH_AUTH_SOCK' => socket }

    # Grants a shell on a migration's destination, because libvirt and rsync need one.
    # @param host [String]
    # @raise [Problem]
    def allow_migration(host)
      return if Grant.forwarding?

      Grant.prepare_destination(host)
      allow_hosts([host])
    end

    # The certificate's key is like oneadmin's, which every host accepts.
    # @param hosts [Array<String>] prepared destinations
    # @raise [Problem]
    def allow_hosts(hosts)
      bits, type = Grant.run('ssh-keygen', '-l', '-f', "#{KEY}.pub").match(/\A(\d+) .*\((\w+)\)$/).captures
      add_certificates(hosts.map { |host| "host:#{host}" }.join(','), [['-t', type.downcase, '-b', bits]])
    end

    # Grants one image of the front-end, in the archive that the driver's own command would send.
    # @param image [String] a path
    # @param disk [String, nil] the name in an archive with the snapshots, or nil for only the image under its own name
    # @raise [Problem]
    def allow_image(image, disk) = allow_command('/bin/bash', "#{__dir__}/send-image", image, disk.to_s)

    # Grants the right to add files to a repository on the front-end.
    # @param repository [String] a directory
    # @raise [Problem]
    def allow_backup(repository) = allow_command('/usr/bin/ruby', '--disable=gems', "#{__dir__}/backup_filter.rb", repository, @directory)

    # Also ends the requests of a host that keeps its connection to the agent open.
    def close
      Process.kill('KILL', @pid)
    rescue Errno::ESRCH
      nil
    ensure
      @command.close
      FileUtils.rm_rf(@directory)
    end

    private

    def allow_command(*command) = add_certificates('front-end', TYPES.keys.map { |type| ['-t', type] }, '-O', "force-command=exec #{command.shelljoin}")

    # Only the agent keeps the private keys, so the certificates expire with it, whatever the clocks say.
    def add_certificates(principals, kinds, *options)
      keys = kinds.each_index.map { |index| "#{@directory}/key#{index}" }
      keys.zip(kinds) { |key, kind| Grant.run('ssh-keygen', '-q', *kind, '-N', '', '-f', key) }
      Grant.run('ssh-keygen', '-q', '-s', KEY, '-I', principals, '-n', principals, '-O', 'clear', *options, *keys.map { |key| "#{key}.pub" })
      Grant.run({ 'SSH_AUTH_SOCK' => socket }, 'ssh-add', '-q', *keys)
    ensure
      FileUtils.rm_f(keys)
    end
  end
end
