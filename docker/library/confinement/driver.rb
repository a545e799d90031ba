require 'open3'
require_relative '../monitoring/attributes'
require_relative 'grant'

module Confinement
  # Patches OpenNebulaDriver: gives a live migration its grant, and checks the names that hosts return.
  module Driver
    # The state of the action in a thread.
    Action = Struct.new(:id, :environment, :login_refused)
    # oned stores these actions' results, and puts them into commands for other hosts.
    NAMING = %w[deploy snapshot_create].freeze

    # @return [Action, nil]
    def self.action = Thread.current[:confined_action]

    # @return [Thread] runs the block as a part of the current action
    def self.start_thread(&block)
      Thread.new(action) do |current|
        Thread.current[:confined_action] = current
        block.call
      end
    end

    # Runs the block with an agent in the environment of the processes that it starts.
    # @yieldparam grant [Grant]
    def self.forward_grant
      previous = action.environment
      Grant.open do |grant|
        action.environment = grant.environment
        yield grant
      end
    ensure
      action.environment = previous
    end

    def do_action(parameters, id, host, name, options = {})
      result, info = super
      return [result, info] unless result == 'SUCCESS' && NAMING.include?(name.to_s) && !Monitoring::Attributes.valid_deploy_id?(info.b.strip, id)

      ['FAILURE', "The reply of #{host} is refused, because it isn't a plain name. Ask an administrator to inspect that host."]
    end

    private

    # A stage of drivers/pipeline.rb.
    def confine(name, id, message)
      Thread.current[:confined_action] = Action.new(id.to_s)
      return yield message unless name == :MIGRATE

      Driver.forward_grant do |grant|
        grant.allow_migration(decode(message).elements['MIGR_HOST'].text)
        yield message
      end
    rescue Problem => e
      send_message(name.to_s, 'FAILURE', id, e.message)
    end
  end

  # Patches TransferManagerDriver, so that a host may fetch the image that a step gives it. Attaching a disk has such a step too.
  module Clone
    def do_transfer_action(id, command, *)
      step, driver, image, disk = command
      return super unless step.match?(/\A(?:CLONE|LN)\b/i) && %w[local fs_lvm_ssh].include?(driver)

      Driver.forward_grant do |grant|
        grant.allow_image(image.split(':', 2).last, (File.basename(disk) if driver == 'local'))
        super
      end
    end
  end

  # Patches Open3, with which the drivers start every script and SSH connection of an action.
  module Spawn
    def popen3(*arguments, &block) = super(*[Driver.action&.environment].compact, *arguments, &block)
  end

  # Patches DriverExecHelper, so that a host's output stays within one message about its own action.
  module Reply
    # It comes first, because oned shortens a VM's error. The failure of an update must begin with an ID.
    HINT = 'A login was refused. Run `check` to test the hosts. If they pass, a driver hops between hosts, which needs `forwardSshKey`.'.freeze
    HINTS = { 'MIGRATE' => "Let the destination's sshd accept certificates of the type of oneadmin's key. It has refused the login." }.freeze

    def send_message(name = '-', result = 'FAILURE', id = '-', info = '-')
      # oned stores text in CDATA sections without escaping it.
      text = info.to_s.b.strip.tr("\0\r\n", ' ').gsub(']]>', ']] >')
      if (action = Driver.action)
        id = action.id if name == 'LOG' && id.to_s != '-1'
        action.login_refused ||= text.include?('Permission denied (publickey')
        text = "#{HINTS.fetch(name.to_s, HINT)} #{text}" if result == 'FAILURE' && !name.start_with?('UPDATE') && action.login_refused && !Grant.forwarding?
      end
      super(name, result, id, text)
    end
  end
end
