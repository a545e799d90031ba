module Recovery
  # UUID of a server, which its firmware and its management controller both know. So a controller of another server is noticed.
  module Identity
    COMMAND = 'timeout 10 virsh --connect qemu:///system sysinfo'.freeze
    FOUND = /<entry name='uuid'>\s*([\h-]{36})\s*</.freeze
    # Makers leave these where they give no UUID.
    NONE = /\A(?:0{32}|f{32}|03000200040005000006000700080009)\z/.freeze

    class << self
      # UUID in what libvirt says about the server; nil if it says nothing of it.
      def read(sysinfo)
        sysinfo[FOUND, 1]&.downcase
      end

      def known?(uuid)
        digits = digits(uuid)
        digits.size == 32 && orders(digits).none?(NONE)
      end

      # Some makers give several servers the same. It proves nothing then.
      def forget_common(hosts)
        hosts.group_by(&:uuid).each_value { |same| same.each { |host| host.uuid = nil } if same.size > 1 }
      end

      def same?(one, other)
        orders(digits(one)).include?(digits(other))
      end

      private

      def digits(uuid)
        uuid.to_s.downcase.delete('^0-9a-f')
      end

      # Controllers write the bytes in one of these orders, and ipmitool may take it for another one.
      def orders(uuid)
        bytes = uuid.scan(/../)
        [bytes, bytes.reverse, mix(bytes).reverse].flat_map { |each| [each, mix(each)] }.map(&:join)
      end

      # As SMBIOS has them.
      def mix(bytes)
        [bytes[0, 4].reverse, bytes[4, 2].reverse, bytes[6, 2].reverse, bytes[8, 8]].flatten
      end
    end
  end
end
