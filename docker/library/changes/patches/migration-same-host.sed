# A migration between two datastores of one host would clean up the network of the VM that still runs there.
/^ *steps\.each do \|step\|$/a\
            next if step[:driver] == :vnm && @main_action == :migrate && @data[:host] == @data[:dest_host]
