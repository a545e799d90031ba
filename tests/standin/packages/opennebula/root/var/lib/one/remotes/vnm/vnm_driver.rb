# Stub driver with the anchors of the patches.
class VNMDriver
  def initialize(vm_tpl, filter)
    @vm = [vm_tpl, filter]
  end

  def list_bridges = {}
  def create_bridge(nic) = nic
end
