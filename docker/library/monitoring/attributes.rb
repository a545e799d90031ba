module Monitoring
  # The host attributes that a report must not set. Custom probes may report any other name.
  module Attributes
    # Defaults that oned writes into the XML of the host's domains (LibVirtDriverKVM.cc).
    DOMAIN = %w[
      CPU_MODEL DISK EMULATOR EMULATOR_CPUS EVC_MODE FEATURES GRAPHICS HYPERV_OPTIONS HYPERV_TIMERS MEMORY_SLOTS NIC OS OVMF_UEFIS
      Q35_NUMA_PCIE Q35_ROOT_PORTS RAW SPICE_OPTIONS TPM VCPU VCPU_MAX VIDEO
    ].freeze
    # What VM failover records about a host, and relies on when the host fails.
    FENCING = %w[KERNEL_BOOT_ID POWER_FAULT POWER_TRIED RECOVERY_LEASE SYSTEM_UUID].freeze
    # Settings that oned, its drivers and its hooks read, and the fields by which oned identifies a measurement.
    OPENNEBULA = %w[
      ERROR HOST ID IM_MAD ISOLCPUS LABELS MONITORING NAME OID ONEFORM PCI_FILTER PCI_GPU_PROFILE PCI_SHORT_ADDRESS PIN_POLICY PUBLIC_CLOUD
      REPLICA_STORAGE_IP RESERVED_CPU RESERVED_MEM TIMESTAMP TOTAL_ZOMBIES VMS_THREAD VM_MAD ZOMBIES
    ].freeze
    MAINTENANCE_AGENT = %w[FIRST_SITE MAINTENANCE MANAGED_BY OTHER_STORAGE RECOVERED SIMULATED_FAILURE].freeze
    PREFIXES = %w[FENCE_ FENCING_ RECOVERY_].freeze

    RESERVED = (DOMAIN + FENCING + OPENNEBULA + MAINTENANCE_AGENT).to_h { |name| [name, true] }.freeze

    # Drivers put a VM's DEPLOY_ID on command lines, unquoted.
    DEPLOY_ID = /\A[A-Za-z0-9][\w.:-]{0,127}\z/

    def self.reserved?(name)
      RESERVED.key?(name) || name.start_with?(*PREFIXES)
    end

    # Returns true for a plain name that isn't the domain of another VM.
    def self.valid_deploy_id?(deploy_id, vm_id)
      DEPLOY_ID.match?(deploy_id) && (!deploy_id.match?(/\Aone-\d+\z/) || deploy_id == "one-#{vm_id}")
    end
  end
end
