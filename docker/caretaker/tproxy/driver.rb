require_relative 'tproxy_sync'

module Tproxy
  # Patches OpenNebula's network driver on a host. The proxy's own script stays as packaged. Hosts may have Ruby 2.5.
  module Driver
    def setup_tproxy(nic, direction)
      @system = System.new(File.dirname(__dir__))
      @needed_daemons = ['one_tproxy', "one_tproxy_#{nic[:bridge]}"]
      CONF[:tproxy] = CONF[:tproxy].to_a.map do |entry|
        next entry unless entry[:encrypted]

        @system.start_relay if direction == :up
        entry.merge(remote_addr: RELAY_ADDRESS, remote_port: RELAY_PORT)
      end
      super
    end

    # The driver runs the script twice for each NIC, to start missing daemons and to reload the others. Usually there is only one kind.
    def run_tproxy(command)
      return super unless @needed_daemons

      @daemons = @system.list_daemons if command == 'start'
      super if command == 'start' ? (@needed_daemons - @daemons).any? : @daemons.any?
    end
  end
end

VNMMAD::TProxy.singleton_class.prepend(Tproxy::Driver)
