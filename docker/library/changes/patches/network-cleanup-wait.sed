# The driver waits for the kernel to release a NIC's chains before each start too, when there are none.
s/^( *commands\.add 'sleep', '0\.5')$/\1 unless (remove_chains + remove_chains_6).empty?/
