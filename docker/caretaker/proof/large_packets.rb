require_relative '../runtime/command'

module Proof
  # Sends packets as large as those of machines from one hypervisor's bridge to another's, through the network between them. A small one may
  # arrive where these get lost: VXLAN adds 50 bytes to each.
  class LargePackets
    # The probe could not run, which says nothing about the network's MTU.
    class Untested < StandardError; end

    # What a machine sends unless its network has GUEST_MTU, and the headers of IPv6 and ICMP in it.
    USUAL, HEADERS = 1500, 48
    # Neighbours that a hypervisor tries. Its own card is the same for all.
    AT_MOST = 10
    ADDRESS = 'PATH=$PATH:/usr/sbin:/sbin ip -6 -o address show dev %s scope link'.freeze
    # Nobody may cut them up on their way ("-M do"). Prints for each address what becomes of them.
    SEND = <<~'BASH'.freeze
      bridge=$1 size=$2
      command -v ping >/dev/null || exit 127
      send() { ping -6 -q -c 3 -i 0.3 -w 5 -M do -s "$1" -I "$bridge" "$2" >/dev/null 2>&1; }
      look() {
        if ! send 56 "$1"; then echo "$1 silent"; elif send "$size" "$1"; then echo "$1 arrived"; else echo "$1 lost"; fi
      }
      for each in "${@:3}"; do look "$each" & done
      wait
    BASH
    COMMAND_NOT_FOUND = 127

    # GUEST_MTU is that of the virtual network, if it has one.
    def initialize(guest_mtu)
      @bytes, @addresses = (guest_mtu || USUAL).to_i, Hash.new { |known, place| known[place] = ask(*place) }
    end

    # Says what was seen, or raises what gets lost. BRIDGES are those of the others, by their host.
    def try(host, bridge, bridges)
      bridges = bridges.first(AT_MOST)
      addresses = bridges.to_h { |other, own| [other.name, @addresses[[other.name, own]]] }
      states = probe(host.name, bridge, addresses.values.compact)
      lost, silent = %w[lost silent].map { |state| addresses.select { |_, address| states[address] == state }.keys }
      raise Problem, "packets of #{@bytes} bytes to #{lost.join(', ')} are dropped: #{advice}" unless lost.empty?

      without_ipv6 = addresses.select { |_, address| address.nil? }.keys
      raise Untested, "the bridge has no IPv6 link-local address on #{without_ipv6.join(', ')}" unless without_ipv6.empty?
      raise Untested, "#{host.name} gets no reply to an IPv6 ping from #{silent.join(', ')}" unless silent.empty?

      ", including packets of #{@bytes} bytes"
    rescue Untested => error
      ", but large packets can't be tested: #{error.message}"
    end

    private

    def advice
      "VXLAN adds 50 bytes, so set `GUEST_MTU = \"#{@bytes - 50}\"` in virtual networks, or an MTU of #{@bytes + 50} between the hosts"
    end

    # Maps each address to "arrived", "lost" or "silent".
    def probe(host, bridge, addresses)
      done = Command.ssh(host, 'bash', '-s', '--', bridge, @bytes - HEADERS, *addresses, input: SEND, tries: 1)
      raise Untested, "ping is not installed on #{host}: install iputils-ping there" if done.code == COMMAND_NOT_FOUND

      states = done.out.lines.to_h { |line| line.split.values_at(0, 1) }
      return states if done.success? && addresses.all? { |address| states.key?(address) }

      raise Untested, "the probe failed on #{host}: #{done.reason}"
    end

    def ask(host, bridge)
      done = Command.ssh(host, format(ADDRESS, bridge))
      raise Untested, "reading the addresses of #{bridge} on #{host} failed: #{done.reason}" unless done.success?

      done.out[%r{inet6 (fe80:[\h:]+)/}, 1]
    end
  end
end
