# The datastore's secrets are sealed: see runtime/seal.rb.
/^ *@doc += REXML::Document\.new\(action\)\.root$/a\
        require '/usr/local/lib/opennebula-kubernetes/runtime/seal'\
        Seal::ATTRIBUTES.flat_map { |name| @doc.get_elements("#{@options[:prefix]}TEMPLATE/#{name}") }.each do |secret|\
            secret.text = REXML::CData.new(Seal.open(secret.text.to_s))\
        end
