# Stub driver with the anchor of a patch.
def deactivate_nic(commands, remove_chains, remove_chains_6) # rubocop:disable Naming/VariableNumber
  (remove_chains + remove_chains_6).each { |chain| commands.add 'iptables', "-X #{chain}" }
  commands.add 'sleep', '0.5'
end
