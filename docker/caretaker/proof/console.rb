require_relative '../runtime/command'

module Proof
  # Reaches a VM's VNC server as Sunstone's console does (library/console/tunnel.rb): through SSH, at the host's loopback.
  module Console
    SECONDS = 30
    GREETING = /\ARFB \d{3}\.\d{3}\n/

    def self.greeting(host)
      port = host.machine.info.at_xpath('TEMPLATE/GRAPHICS/PORT')&.text.to_i
      place = "#{host}, port #{port}"
      done = Command.run('ssh', '-o', 'BatchMode=yes', '-o', 'ControlPath=none', '-W', "127.0.0.1:#{port}", '--', host.name, silence: SECONDS)
      return "responds on port #{port}" if GREETING.match?(done.out)
      raise Problem, "the service at #{place} is not VNC" unless done.out.empty?

      raise Problem, "#{place} is unreachable through SSH, but Sunstone's console needs it: #{done.reason}. Check that the host's sshd allows TCP forwarding"
    end
  end
end
