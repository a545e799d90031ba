# Serves the VNC console of a running VM, through SSH to its host: vnc.rb connect|password VM_ID
require_relative '../runtime/command'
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

  # Only the running domain has the password that admission/graphics.rb has generated.
  # @param host [String]
  # @param id [Integer] a VM
  # @return [String] empty if the console has no password
  def self.read_password(host, id)
    result = Command.run('ssh', *SSH_OPTIONS, '--', host, "virsh --connect qemu:///system dumpxml --security-info one-#{id}", silence: 30)
    abort "the console password of VM #{id} can't be read on #{host}: #{result.reason}" unless result.success?
    Nokogiri::XML(result.out).at_xpath('/domain/devices/graphics[@type="vnc"]/@passwd')&.value.to_s
  end
end

id = Integer(ARGV.fetch(1))
host, port = Console.find_vnc_address(id)
exec('ssh', *Console::SSH_OPTIONS, '-W', "127.0.0.1:#{port}", '--', host) if ARGV.first == 'connect'
print Console.read_password(host, id)
