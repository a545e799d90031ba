require 'openssl'
require 'socket'
require_relative '../runtime/declared'

module VmBackup
  # Settings that the component has declared: the place of the backups of virtual machines, and which there are.
  class Plan
    extend Declared

    # Mount of the volume of backups in the containers.
    VOLUME = '/var/lib/one/vm-backup'.freeze
    # Room for disks on their way back from a backup, beside the images.
    SCRATCH = '/var/lib/one/datastores/vm-backup'.freeze
    # More than any bucket has: OpenNebula counts the room of a bucket only by this number.
    BUCKET_MB = 1 << 40
    # Seconds for the backup of a machine, if the component doesn't say.
    TIMEOUT = 43_200

    attr_reader :password, :keep_last, :timeout, :terminated_days

    # Hosts get the password of VM backups, so it must not reveal the one that also opens the front-end's backups. This derivation is part of
    # the stored format.
    def self.derive_password(secret)
      OpenSSL::KDF.scrypt(secret, salt: 'vm-backup', N: 16_384, r: 8, p: 1, length: 20).unpack1('H*').upcase
    end

    def initialize(given)
      secret, @keep_last, @selection = given.fetch_values('password', 'keepLast', 'machines')
      @password = Plan.derive_password(secret)
      @s3, @server, @terminated_days = given.values_at('s3', 'server', 'terminatedVmRetentionDays')
      @trial = given.fetch('trial', true)
      @timeout = given['timeoutSeconds'] || TIMEOUT
    end

    def marked_only?
      @selection == 'marked'
    end

    def trial?
      @trial
    end

    def volume?
      @s3.nil?
    end

    # Identity of the place. The address of a bucket may change.
    def place
      volume? ? 'volume' : "s3 #{bucket}"
    end

    # The place in OpenNebula's words, without the password.
    def attributes
      { 'RESTIC_TMP_DIR' => SCRATCH, **(volume? ? volume_attributes : s3_attributes) }.compact
    end

    private

    def bucket
      [@s3.fetch('bucket'), @s3['prefix']].compact.join('/')
    end

    # Without an address, hypervisors know the front-end by the name of its pod, as for images.
    def volume_attributes
      server = @server.to_s.empty? ? Socket.gethostname : @server
      { 'RESTIC_BACKEND' => 'SFTP', 'RESTIC_SFTP_SERVER' => server, 'RESTIC_SFTP_USER' => 'oneadmin' }
    end

    def s3_attributes
      {
        'RESTIC_BACKEND' => 'S3', 'RESTIC_S3_BUCKET' => bucket, 'RESTIC_S3_ENDPOINT' => @s3.fetch('endpoint'),
        'RESTIC_S3_REGION' => @s3['region'] || 'us-east-1', 'RESTIC_S3_ACCESS_KEY_ID' => @s3.fetch('accessKeyId'),
        'RESTIC_S3_SECRET_ACCESS_KEY' => @s3.fetch('secretAccessKey'), 'RESTIC_S3_CACERT' => @s3['caCertificate'], 'TOTAL_MB' => BUCKET_MB
      }
    end
  end
end
