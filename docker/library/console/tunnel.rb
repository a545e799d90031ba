# Connects stdin and stdout to the VNC port of a running VM, through SSH to its host: tunnel.rb VM_ID
require_relative '../runtime/oned'

# Sunstone's consoles.
module Console
  ACTIVE = '3'.freeze
  # A VM's owner chooses the port, and the host's own services are below this one.
  FIRST_PORT = 5900
  # A shared connection would end the console together with the driver that opened it.
  SSH_OPTIONS = %w[-a -o BatchMode=yes -o ControlPath=none].freeze

  # Returns the host and the port. While a VM is active, oned reserves that port for it.
  def self.find_vnc_address(id)
    vm = Oned.new(port: 2633).document('one.vm.info', id).root
    state, type, port, host = %w[STATE TEMPLATE/GRAPHICS/TYPE TEMPLATE/GRAPHICS/PORT HISTORY_RECORDS/HISTORY[last()]/HOSTNAME]
                              .map { |path| vm.at_xpath(path)&.text.to_s }
    abort "VM #{id} isn't running" unless state == ACTIVE
    abort "VM #{id} has no VNC port from #{FIRST_PORT} on. Set GRAPHICS in its template" unless type.casecmp?('vnc') && port.to_i >= FIRST_PORT
    [host, port.to_i]
  rescue Oned::Silent => e
    abort e.message
  end
end

host, port = Console.find_vnc_address(Integer(ARGV.fetch(0)))
exec('ssh', *Console::SSH_OPTIONS, '-W', "127.0.0.1:#{port}", '--', host)
