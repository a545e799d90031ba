# A bridge has one map, which the driver replaces with the entries of the NIC that starts. This keeps the configured ports that the
# bridge already has, so that neighbors lose none to a NIC of another network or to a failed DNS query.
/^ *return if endpoints\.empty\?$/i\
            omitted = CONF[:tproxy].map {|entry| entry[:service_port].to_s.to_i } - endpoints.map {|entry| entry[:service_port] }\
            listing, _, status = run(:nft, '-j', 'list', 'map', 'ip', 'one_tproxy', "ep_#{nic[:bridge]}", :term => false) if omitted.any?\
            items = status&.success? ? JSON.parse(listing)['nftables'] : []\
            items.flat_map {|item| item.dig('map', 'elem') || [] }.each do |port, target|\
                address, remote_port = target['concat']\
                endpoints << { :service_port => port, :remote_addr => address, :remote_port => remote_port } if omitted.include?(port)\
            end
