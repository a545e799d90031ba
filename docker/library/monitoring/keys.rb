require 'openssl'

module Monitoring
  # Derives each host's key from oneadmin's SSH key. All replicas and backups have that key, and its holder can read the hosts' keys anyway.
  class Keys
    SSH_KEY = '/var/lib/one/.ssh/id_rsa'.freeze
    # The entrypoint command prepare writes `keyRotation.monitorKeyGeneration` here.
    GENERATION = '/etc/one/monitor/generation'.freeze

    def self.load(ssh_key = SSH_KEY)
      new(File.read(ssh_key).strip, File.read(GENERATION).strip)
    end

    def initialize(secret, generation)
      @secret = secret
      @generation = generation
    end

    # The name is part of the key, because a restored database assigns IDs again.
    def derive(host_id, name)
      expand("host #{host_id} #{name}")
    end

    # Returns the secret of the key by which hosts know OneGate.
    def derive_onegate
      expand('onegate')
    end

    # Returns a value that changes with the keys and reveals none of them.
    def fingerprint
      expand('fingerprint').unpack1('H*')
    end

    private

    def expand(purpose)
      OpenSSL::KDF.hkdf(@secret, salt: 'opennebula-kubernetes monitoring', info: "#{@generation} #{purpose}", length: 32, hash: 'SHA256')
    end
  end
end
