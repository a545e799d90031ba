require_relative '../runtime/key'

module Console
  # The password of a console for which the VM's template has none.
  module Password
    # @param id [Integer] a VM
    # @return [String] eight characters, which is VNC's limit
    def self.derive(id) = [Key.derive("console #{id}")].pack('m0')[0, 8]
  end
end

print Console::Password.derive(Integer(ARGV.fetch(0))) if $PROGRAM_NAME == __FILE__
