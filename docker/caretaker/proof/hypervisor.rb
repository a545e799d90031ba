require_relative '../enrolment/host'

module Proof
  # A host of OpenNebula, and the tiny machine that runs on it.
  class Hypervisor < Enrolment::Host
    # Names that fit into a sentence.
    NAMED = 3

    # "kvm2, kvm3", or how many they are.
    def self.list(hosts)
      hosts.size > NAMED ? "#{hosts.size} others" : hosts.join(', ')
    end

    attr_accessor :machine

    # Why nobody expects a virtual machine to start there; nil if one has to.
    def excuse
      return 'runs containers, not VMs' if vm_driver == 'lxc'

      'is in maintenance mode' if out_of_service?
    end

    # Why none can start, though one has to; nil if one can.
    def fault
      'is in an error state: run `onehost show` for the reason' unless monitored?
    end

    def to_s
      name
    end
  end
end
